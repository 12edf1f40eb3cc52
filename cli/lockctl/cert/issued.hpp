// What an authority has just issued: into its files, and told.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "net/pki/certificate_authority.hpp"

namespace lockctl {

struct IssuedFiles {
  std::string certificate_path;
  std::string key_path;
  pki::Credentials credentials;
};

// The name of its files: of a host or a client, without what a file or `scp` would take for something else.
std::string file_stem(const std::string& name);

// The command that copies files to a machine: into the home there, or to `as` below it.
std::string copy_line(const std::vector<std::string>& files, const std::string& host,
                      const std::string& as = "");

// All of them or none. Unless `force`, refuses to overwrite any, and says what would be lost.
base::Status write_issued(const std::vector<IssuedFiles>& issued, bool force);

// One notice each; whether the authority's end cuts the lifetime short.
void print_notices(const Global& global, const pki::Authority& authority,
                   const std::vector<IssuedFiles>& issued, pki::days lifetime);

// As JSON a line for each, else `next`, the commands that make use of them.
void print_issued(const Global& global, const std::vector<IssuedFiles>& issued, const std::string& next);

}  // namespace lockctl
