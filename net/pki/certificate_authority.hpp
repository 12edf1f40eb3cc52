// A private authority, and what it issues.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "net/pki/pem_file.hpp"
#include "net/pki/period.hpp"

struct evp_pkey_st;
struct x509_st;

namespace pki {

// In PEM, one for each file. EC keys on P-256.
struct Credentials {
  std::string certificate;
  std::string key;
};

// Whatever is issued is valid from an hour before `now`, for clocks that differ. No two authorities have the
// same name.
Credentials make_authority(Time now, days lifetime);

class Authority {
 public:
  // `certificates` may hold several, such as a new and an old one: the first that `key` belongs to issues.
  static base::Result<Authority> open(const PemFile& certificates, const PemFile& key, Time now);

  Time ends() const;
  // Whether anybody would trust what it issues now; required for that.
  base::Status check_valid() const;

  // What follows is never valid for longer than the authority.

  // `hosts`: addresses and names of DNS, one at least. A server calls others, too: it is good for both ends
  // of a connection.
  Credentials issue_server(const std::vector<std::string>& hosts, days lifetime) const;
  // `name`: one that check_client_name() takes.
  Credentials issue_client(const std::string& name, days lifetime) const;
  // The same names, uses and key for a lifetime that begins now. Fails for what none of `certificates` has
  // issued.
  base::Result<std::string> renew(const PemFile& certificate, days lifetime) const;

  // All of `certificates`, its own with a lifetime that begins now. What it has issued stays valid.
  // Only for an authority that signs itself.
  base::Result<std::string> renew_itself(days lifetime) const;
  // Its own certificate alone.
  std::string certificate() const;

 private:
  Authority() = default;
  Period period(days lifetime) const;

  PemFile file_;
  std::vector<std::shared_ptr<x509_st>> trusted_;
  std::shared_ptr<x509_st> certificate_;  // one of them
  std::shared_ptr<evp_pkey_st> key_;
  Time now_;
};

}  // namespace pki
