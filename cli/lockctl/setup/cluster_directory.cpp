#include "cli/lockctl/setup/cluster_directory.hpp"

#include <algorithm>
#include <sstream>

#include "cli/common/config_text.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cert/server_host.hpp"
#include "net/pki/names.hpp"
#include "net/tls/expiring_clients.hpp"

namespace lockctl {
namespace {

constexpr const char* kSwitchFirst =
    "it still needs a new key; run `lockctl cluster rotate switch` and install the bundles";

base::Result<pki::Credentials> make_first_ca(const CertDirectory& directory) {
  if (!file_exists(directory.ca_key())) return pki::make_ca(pki::wall_now(), pki::days(kCaDays));
  // An interrupted command has written only the key.
  const auto key = pki::read_pem_file(directory.ca_key());
  return key ? pki::make_ca(pki::wall_now(), pki::days(kCaDays), key.value()) : key.failure();
}

// Returns the texts of ca.crt and ca.key.
base::Result<pki::Credentials> read_or_make_ca(const CertDirectory& directory, pki::days lifetime,
                                               Rotation rotation) {
  // A second CA would split the cluster.
  if (!file_exists(directory.ca_certificate()) && !file_exists(directory.cluster_list()) &&
      rotation == Rotation::none)
    return make_first_ca(directory);
  const auto trusted = pki::read_pem_file(directory.ca_certificate());
  if (!trusted) return base::Error{trusted.error() + "; copy it from /etc/lockd on a server"};
  const auto ca = directory.open_ca();
  if (rotation == Rotation::start && (ca ? !ca->is_rotating() : !file_exists(directory.ca_key()))) {
    if (const auto described = pki::describe(trusted.value()); !described) return described.failure();
    const auto made = pki::make_ca(pki::wall_now(), pki::days(kCaDays));
    return pki::Credentials{made.certificate + trusted->text, made.key};
  }
  if (!ca) return ca.failure();
  const auto key = pki::read_pem_file(directory.ca_key());
  if (!key) return key.failure();
  if (ca->ends() < pki::wall_now() + lifetime) {
    const auto renewed = ca->renew_itself(std::max(lifetime * 2, pki::days(kCaDays)));
    if (renewed) return pki::Credentials{renewed.value(), key->text};
  }
  return pki::Credentials{trusted->text, key->text};
}

bool is_due(const pki::Period& period, pki::days lifetime) {
  const auto margin = std::min<std::chrono::seconds>(net::kExpiryNotice, std::chrono::seconds(lifetime) / 3);
  return period.not_after < pki::wall_now() + margin;
}

// Returns `names`, followed by the other hosts of a certificate.
std::vector<std::string> with_hosts(std::vector<std::string> names, const std::vector<std::string>& hosts) {
  for (const auto& host : hosts) {
    const auto valid = parse_server_host(host);
    if (valid && std::ranges::count(names, valid->host) == 0) names.push_back(valid->host);
  }
  return names;
}

bool fits_reader(const std::string& text) {
  std::istringstream input(text);
  return base::holds_alternative<std::string>(cli::read_config_text(input));
}

}  // namespace

ClusterFiles::ClusterFiles(CertDirectory directory, ClusterList list, pki::days lifetime, Rotation rotation,
                           pki::Credentials own, pki::CertificateAuthority ca)
    : directory_(std::move(directory)),
      list_(std::move(list)),
      lifetime_(lifetime),
      rotation_(rotation),
      own_(std::move(own)),
      ca_(std::move(ca)) {
  const auto has_switched = [&](const std::string& host) {
    const auto certificate = pki::read_pem_file(stem_of(host) + ".crt");
    return certificate && ca_.has_signed(certificate.value());
  };
  keeps_old_keys_ = ca_.is_rotating() && rotation != Rotation::switch_keys &&
                    std::ranges::none_of(list_.hosts(), has_switched);
}

base::Result<ClusterFiles> ClusterFiles::open(const CertDirectory& directory, ClusterList list,
                                              pki::days lifetime, Rotation rotation) {
  auto own = read_or_make_ca(directory, lifetime, rotation);
  if (!own) return own.failure();
  auto ca = pki::CertificateAuthority::open({directory.ca_certificate(), own->certificate},
                                            {directory.ca_key(), own->key}, pki::wall_now());
  if (!ca) return ca.failure();
  if (const auto valid = ca->check_valid(); !valid) return valid.failure();
  if (rotation == Rotation::switch_keys && !ca->is_rotating())
    return base::Error{"no rotation is in progress; begin one with `lockctl cluster rotate start`"};
  return ClusterFiles(directory, std::move(list), lifetime, rotation, std::move(own).value(),
                      std::move(ca).value());
}

std::string ClusterFiles::stem_of(const std::string& name) const {
  return directory_.file(file_stem(name));
}

std::string ClusterFiles::bundle_path(const std::string& name) const {
  return stem_of(name) + ".bundle";
}

bool ClusterFiles::is_revoked(const pki::PemFile& certificate) const {
  return std::ranges::count(revoked_, certificate.text, &pki::PemFile::text) > 0 ||
         ca_.is_revoked(certificate);
}

base::Status ClusterFiles::revoke(const std::string& name) {
  const auto certificate = pki::read_pem_file(stem_of(name) + ".crt");
  if (!certificate)
    return base::Error{name + " is no server or client of this directory: " + certificate.error()};
  if (!is_revoked(certificate.value())) revoked_.push_back(certificate.value());
  return base::Done{};
}

// The keys of an old CA stay valid until its rotation finishes.
void ClusterFiles::revoke_former(const Machine& machine) {
  const auto path = bundle_path(machine.name);
  const auto bundle =
      cli::read_bundle(path, machine.address.empty() ? cli::Bundle::Role::client : cli::Bundle::Role::server);
  for (const auto& former : {pki::read_pem_file(stem_of(machine.name) + ".crt"),
                             base::Result(pki::PemFile{path, bundle ? bundle->cert : ""})}) {
    if (former && ca_.has_signed(former.value()) && !is_revoked(former.value()))
      revoked_.push_back(former.value());
  }
}

base::Result<pki::Credentials> ClusterFiles::new_credentials(const Machine& machine,
                                                             const std::vector<std::string>& hosts) {
  const bool is_server = !machine.address.empty();
  if (is_server && rotation_ == Rotation::finish && ca_.is_rotating()) return base::Error{kSwitchFirst};
  if (is_server && keeps_old_keys_) return pki::Credentials{};
  revoke_former(machine);
  return is_server ? ca_.issue_server(with_hosts(list_.names_of(machine.name), hosts), lifetime_)
                   : ca_.issue_client(machine.name, lifetime_);
}

base::Result<pki::Credentials> ClusterFiles::credentials_of(const Machine& machine, bool keeps_lifetime) {
  const auto stem = stem_of(machine.name);
  if (!file_exists(stem + ".crt") && !file_exists(stem + ".key")) return new_credentials(machine, {});
  const auto certificate = pki::read_pem_file(stem + ".crt");
  const auto described = certificate ? pki::describe(certificate.value()) : certificate.failure();
  if (!described) return base::Error{described.error() + "; for a new key, delete " + stem + ".crt and .key"};
  const auto& own = described->front();
  const bool is_server = !machine.address.empty();
  if (is_server ? std::ranges::count(own.hosts, machine.name) == 0 : own.account != machine.name)
    return base::Error{certificate->path + " is the certificate of " + subject_of(own)};
  // An interrupted command has written the certificate, but not its key.
  if (!file_exists(stem + ".key") || is_revoked(certificate.value()))
    return new_credentials(machine, own.hosts);
  const auto key = pki::read_pem_file(stem + ".key");
  const auto fits = key ? pki::is_key_of(key.value(), certificate.value()) : key.failure();
  if (!fits) return fits.failure();
  if (!fits.value()) return new_credentials(machine, own.hosts);

  // A further client may have been given a short time on purpose.
  const auto own_lifetime = std::chrono::round<pki::days>(own.period.not_after - own.period.not_before);
  const auto lifetime = keeps_lifetime ? std::max(own_lifetime, pki::days(1)) : lifetime_;
  const pki::Credentials present{certificate->text, key->text};
  if (!ca_.has_signed(certificate.value())) {
    auto rotated = ca_.renew_with_new_key(certificate.value(), lifetime);
    if (!rotated) return base::Error{rotated.error() + "; for a new key, delete " + stem + ".crt and .key"};
    if (rotation_ == Rotation::finish) return base::Error{kSwitchFirst};
    if (keeps_old_keys_) return present;
    return is_server ? new_credentials(machine, own.hosts) : rotated;
  }
  if (const auto names = with_hosts(list_.names_of(machine.name), own.hosts);
      is_server && names.size() > with_hosts({}, own.hosts).size())
    return ca_.issue_server(names, lifetime, key.value());
  if (!is_due(own.period, lifetime)) return present;
  const auto renewed = ca_.renew(certificate.value(), lifetime);
  if (!renewed) return renewed.failure();
  return pki::Credentials{renewed.value(), key->text};
}

base::Status ClusterFiles::add(Machine machine, bool keeps_lifetime) {
  const auto stem = stem_of(machine.name);
  const auto is_its = [&](const std::string& host) { return stem_of(host) == stem; };
  if (machines_.contains(stem) || (machine.address.empty() && std::ranges::any_of(list_.hosts(), is_its)))
    return base::Error{"two machines would both get " + stem + ".crt; choose another name for " +
                       machine.name};
  auto credentials = credentials_of(machine, keeps_lifetime);
  if (!credentials) return base::Error{"cannot update " + machine.name + ": " + credentials.error()};
  machine.credentials = std::move(credentials).value();
  machines_.emplace(stem, std::move(machine));
  return base::Done{};
}

base::Status ClusterFiles::add_client(const std::string& name) {
  return add({name, {}, {}}, false);
}

base::Status ClusterFiles::add_all() {
  for (const auto& server : list_.servers) {
    if (auto added = add({net::parse_endpoint(server)->host, server, {}}, false); !added) return added;
  }
  if (auto added = add_client(list_.user); !added) return added;
  for (const auto& path : directory_.issued()) {
    const auto certificate = pki::read_pem_file(path);
    const auto described = certificate ? pki::describe(certificate.value()) : certificate.failure();
    if (!described || !pki::check_client_name(described->front().account)) continue;
    const auto& name = described->front().account;
    const auto stem = stem_of(name);
    if (path != stem + ".crt" || machines_.contains(stem) || !file_exists(stem + ".key") ||
        is_revoked(certificate.value()))
      continue;
    if (auto added = add({name, {}, {}}, true); !added) return added;
    further_clients_.push_back(name);
  }
  return base::Done{};
}

base::Result<std::string> ClusterFiles::authorities() const {
  if (rotation_ == Rotation::finish && ca_.is_rotating() && revoked_.empty()) return ca_.certificate();
  if (rotation_ == Rotation::finish && ca_.is_rotating())
    return base::Error{"a certificate lacks its key; run `lockctl cluster rotate switch` again"};
  return revoked_.empty() ? own_.certificate : ca_.revoke(revoked_);
}

cli::Bundle ClusterFiles::bundle_of(const Machine& machine, const std::string& authorities) const {
  const auto& [certificate, key] = machine.credentials;
  if (machine.address.empty()) return {list_.servers, authorities, certificate, key};
  return {list_.servers, authorities,     certificate, key,
          list_.name,    machine.address, list_.user,  list_.settings};
}

base::Result<ClusterFiles::Plan> ClusterFiles::plan() const {
  const auto trusted = authorities();
  if (!trusted) return trusted.failure();
  std::vector<cli::WantedFile> files{{directory_.ca_key(), own_.key, 0600},
                                     {directory_.ca_certificate(), trusted.value()}};
  // The new key of a rotation would be unusable without its certificate.
  if (rotation_ == Rotation::start) std::swap(files[0], files[1]);
  if (!list_.name.empty()) files.push_back({directory_.cluster_list(), text_of(list_)});
  for (const auto& [stem, machine] : machines_) {
    if (!machine.credentials.key.empty()) {
      files.push_back({stem + ".crt", machine.credentials.certificate});
      files.push_back({stem + ".key", machine.credentials.key, 0600});
    }
    files.push_back({stem + ".bundle", cli::text_of(bundle_of(machine, trusted.value())), 0600});
    if (!fits_reader(files.back().text))
      return base::Error{"a bundle cannot hold this many revocations or settings; nothing was changed"};
  }
  const auto founder = list_.user.empty() ? machines_.end() : machines_.find(stem_of(list_.user));
  return Plan{files,
              founder == machines_.end() ? cli::Bundle{} : bundle_of(founder->second, trusted.value())};
}

}  // namespace lockctl
