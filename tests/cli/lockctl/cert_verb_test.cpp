// Tests lockctl cert. Each test has its own directory.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sys/mount.h>

#include "net/pki/certificate.hpp"
#include "net/pki/certificate_authority.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace cert_verb_test {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;

class Cert : public testing::Test {
 protected:
  Cert() { fs::create_directories(place_); }
  ~Cert() override { fs::remove_all(place_); }

  world::Outcome shell(const std::string& command) const {
    const std::string path = LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"));
    return world::Running({"sh", "-c", command},
                          {{"PATH", path}, {"XDG_CONFIG_HOME", at("config")}, {"LOCKD_ENDPOINTS", ""}},
                          place_.string())
        .wait();
  }
  // Expects the command to succeed, and returns its output.
  std::string done(const std::string& command) const {
    const auto end = shell(command);
    EXPECT_EQ(end.code, 0) << command << ": " << end.err;
    return end.out;
  }
  // Expects the command to fail with `code`, and returns its error line.
  std::string refused(const std::string& command, int code = 125) const {
    const auto end = shell(command);
    EXPECT_EQ(end.code, code) << command << ": " << end.out;
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
    return end.err;
  }

  std::string at(const std::string& name) const { return (place_ / name).string(); }
  std::string text(const std::string& name) const { return world::read_file(at(name)); }
  void write(const std::string& name, const std::string& text) const { std::ofstream(at(name)) << text; }
  unsigned mode(const std::string& name) const {
    return static_cast<unsigned>(fs::status(at(name)).permissions());
  }
  std::vector<std::string> files() const {
    std::vector<std::string> names;
    for (const auto& entry : fs::directory_iterator(place_)) {
      const auto name = entry.path().filename().string();
      if (!name.starts_with("run")) names.push_back(name);
    }
    std::ranges::sort(names);
    return names;
  }
  // Writes a CA that was created `ago` days ago.
  void write_ca(pki::days ago, pki::days lifetime) const {
    const auto made = pki::make_ca(now() - ago, lifetime);
    write("ca.crt", made.certificate);
    write("ca.key", made.key);
  }
  static pki::Time now() {
    return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  }

 private:
  fs::path place_ = fs::path(world::folder()) / "cert";
};

TEST_F(Cert, MakesKeysThatOnlyTheirOwnerCanRead) {
  done("umask 0; lockctl cert ca; lockctl cert server a; lockctl cert client b");
  EXPECT_EQ(files(), (std::vector<std::string>{"a.crt", "a.key", "b.crt", "b.key", "ca.crt", "ca.key"}));
  for (const auto* key : {"ca.key", "a.key", "b.key"}) EXPECT_EQ(mode(key), 0600u) << key;
  for (const auto* certificate : {"ca.crt", "a.crt", "b.crt"})
    EXPECT_EQ(mode(certificate), 0644u) << certificate;
}

TEST_F(Cert, IssuesOnePerServerAndPrintsTheNextSteps) {
  done("lockctl cert ca");
  const auto next = done("lockctl cert server 10.0.0.1:7101,10.0.0.2:7102, fd00::1 10.0.0.1");
  EXPECT_THAT(next, HasSubstr("scp ca.crt 10.0.0.1.crt 10.0.0.1.key 10.0.0.1:\n"));
  EXPECT_THAT(next, HasSubstr("scp ca.crt fd00__1.crt fd00__1.key '[fd00::1]:'\n"));
  EXPECT_THAT(next,
              HasSubstr("lockd --cert 10.0.0.2.crt --key 10.0.0.2.key --ca ca.crt --data /var/lib/lockd "
                        "--listen 10.0.0.2:7102 --members "
                        "'10.0.0.1:7101,10.0.0.2:7102,[fd00::1]:7101'\n"));
  const auto of = [&](const std::string& file) { return pki::describe({file, text(file)})->front(); };
  EXPECT_EQ(of("10.0.0.2.crt").hosts, std::vector<std::string>{"10.0.0.2"});
  EXPECT_EQ(of("fd00__1.crt").hosts, std::vector<std::string>{"fd00::1"});
  done("lockctl cert server --one lock1.example 10.0.0.9 localhost");
  EXPECT_EQ(of("lock1.example.crt").hosts,
            (std::vector<std::string>{"lock1.example", "10.0.0.9", "localhost"}));
  EXPECT_FALSE(fs::exists(at("10.0.0.9.crt")));
}

TEST_F(Cert, IssuesCertificatesThatOpensslAccepts) {
  if (!world::installed_or_skip("openssl")) return;
  done("lockctl cert ca; lockctl cert server --one 10.0.0.1 lock1.example; lockctl cert client alice");
  const std::string verify = "openssl verify -x509_strict -CAfile ca.crt ";
  EXPECT_EQ(done(verify + "-purpose sslserver -verify_ip 10.0.0.1 10.0.0.1.crt"), "10.0.0.1.crt: OK\n");
  EXPECT_EQ(done(verify + "-purpose sslserver -verify_hostname lock1.example 10.0.0.1.crt"),
            "10.0.0.1.crt: OK\n");
  EXPECT_EQ(done(verify + "-purpose sslclient alice.crt"), "alice.crt: OK\n");
  EXPECT_NE(shell(verify + "-purpose sslserver alice.crt").code, 0);
}

TEST_F(Cert, OverwritesNothingUnlessForced) {
  done("lockctl cert ca; lockctl cert server a b; lockctl cert client c");
  const auto before = text("ca.key") + text("a.key") + text("a.crt") + text("c.key");
  EXPECT_THAT(refused("lockctl cert ca"), HasSubstr("ca.crt already exists; use --renew"));
  EXPECT_THAT(refused("lockctl cert server new a"),
              AllOf(HasSubstr("a.crt already exists (a, valid until 20"), HasSubstr("lockctl cert renew")));
  EXPECT_FALSE(fs::exists(at("new.crt")));
  EXPECT_THAT(refused("rm c.crt; lockctl cert client c"), HasSubstr("c.key already exists"));
  EXPECT_EQ(text("ca.key") + text("a.key") + text("a.crt") + text("c.key"), before);
  done("lockctl cert server a --force");
  EXPECT_THAT(before, testing::Not(HasSubstr(text("a.key"))));
}

TEST_F(Cert, RenewsAllWithoutTheirKeys) {
  write_ca(pki::days(3), pki::days(1000));
  done(
      "lockctl cert server a --days 2; lockctl cert client b --days 2; lockctl cert client me --install "
      "--days 2; rm a.key b.key");
  const auto names = [](const std::string& pem) { return pki::describe({"", pem})->front(); };
  EXPECT_THAT(done("lockctl cert renew"), HasSubstr("scp a.crt a:\n"));
  for (const auto* file : {"a.crt", "b.crt", "config/lockd/client.crt"})
    EXPECT_GT(names(text(file)).period.not_after, now() + pki::days(364)) << file;
  EXPECT_EQ(names(text("a.crt")).hosts, std::vector<std::string>{"a"});
  EXPECT_EQ(done("lockctl cert show config/lockd/client.crt | wc -l"), "2\n");
}

TEST_F(Cert, ReplacesTheCaInThreeSteps) {
  done("lockctl cert ca; lockctl cert server a; lockctl cert ca --replace");
  const auto trusted = [&] { return pki::describe({"ca.crt", text("ca.crt")}).value(); };
  const auto issuer = [&] { return pki::describe({"a.crt", text("a.crt")})->front().issuer; };
  ASSERT_EQ(trusted().size(), 2u);
  EXPECT_EQ(issuer(), trusted()[1].name);
  EXPECT_EQ(mode("ca.key.old"), 0600u);
  EXPECT_THAT(refused("lockctl cert ca --replace"), HasSubstr("a CA rotation is already in progress"));
  EXPECT_THAT(refused("lockctl cert ca --forget-old"), HasSubstr("a.crt is still signed by lockd authority"));
  EXPECT_THAT(done("lockctl cert renew"), HasSubstr("\nlockctl cert ca --forget-old\n"));
  done("lockctl cert ca --forget-old");
  ASSERT_EQ(trusted().size(), 1u);
  EXPECT_EQ(issuer(), trusted()[0].name);
  EXPECT_FALSE(fs::exists(at("ca.key.old")));
  done("lockctl cert show");
}

TEST_F(Cert, RevokesACertificateForGood) {
  done("lockctl cert ca; lockctl cert client a; lockctl cert client b");
  EXPECT_THAT(refused("lockctl cert revoke", 2), HasSubstr("FILE is required"));
  EXPECT_THAT(refused("lockctl cert revoke ca.crt"), HasSubstr("is a CA certificate"));
  done("lockctl cert revoke a.crt");
  for (const std::string step : {"show b.crt", "ca --renew", "ca --replace", "renew", "ca --forget-old"}) {
    done("lockctl cert " + step);
    EXPECT_THAT(refused("lockctl cert show a.crt", 1), HasSubstr("a.crt is revoked")) << step;
    refused("lockctl cert renew a.crt");
  }
  done("lockctl cert client a --force && lockctl cert show");
}

TEST_F(Cert, RenewsAnExpiredCa) {
  write_ca(pki::days(11), pki::days(10));
  EXPECT_THAT(refused("lockctl cert server a"),
              AllOf(HasSubstr("the CA in ca.crt expired on"), HasSubstr("`lockctl cert ca --renew`")));
  done("lockctl cert ca --renew; lockctl cert server a; lockctl cert show");
}

TEST_F(Cert, InstallsAClientWhereLockctlFindsIt) {
  done("lockctl cert ca --dir one; lockctl cert client alice --install --dir one");
  EXPECT_EQ(mode("config/lockd/client.key"), 0600u);
  EXPECT_EQ(text("config/lockd/ca.crt"), text("one/ca.crt"));
  EXPECT_THAT(refused("lockctl cert client alice --install --dir one"),
              HasSubstr("client.crt already exists"));
  // A successor CA may be installed too, but not the CA of another cluster.
  done("rm config/lockd/client.*; lockctl cert ca --replace --dir one");
  done("lockctl cert client bob --install --dir one");
  EXPECT_EQ(text("config/lockd/ca.crt"), text("one/ca.crt"));
  done("rm config/lockd/client.*; lockctl cert ca --dir two");
  EXPECT_THAT(refused("lockctl cert client bob --install --dir two"),
              HasSubstr("config/lockd/ca.crt already exists and trusts another CA, lockd authority"));
  EXPECT_FALSE(fs::exists(at("config/lockd/client.key")));
}

TEST_F(Cert, ShowsSubjectsAndProblems) {
  write_ca(pki::days(0), pki::days(3650));
  done("lockctl cert server a b; lockctl cert client c --days 100");
  const auto json = nlohmann::json::parse(done("lockctl cert show a.crt --output json"));
  EXPECT_EQ(json["use"], "server");
  EXPECT_EQ(json["names"], std::vector<std::string>{"a"});
  EXPECT_EQ(json["key"], "a.key");
  EXPECT_NEAR(json["left_ms"].get<double>(), 365 * 86400e3, 600e3);

  const auto old = pki::CertificateAuthority::open({"ca.crt", text("ca.crt")}, {"ca.key", text("ca.key")},
                                                   now() - 80 * 24h - 1h);
  write("c.crt", old->issue_client("c", pki::days(100)).certificate);
  EXPECT_THAT(shell("lockctl cert show c.crt").err,
              HasSubstr("c.crt (c) expires in 19 days; run `lockctl cert renew`"));
  write("c.crt", old->issue_client("c", pki::days(79)).certificate);
  EXPECT_THAT(refused("rm c.key; lockctl cert show c.crt", 1), HasSubstr("c.crt (c) expired on"));
  EXPECT_THAT(refused("cp b.key a.key; lockctl cert show a.crt", 1), HasSubstr("a.key does not match a.crt"));
  EXPECT_THAT(shell("chmod 644 b.key; lockctl cert show b.crt").err,
              HasSubstr("b.key is readable by other users"));
}

TEST_F(Cert, ReportsEachErrorInOneLine) {
  EXPECT_THAT(refused("lockctl cert server a"),
              HasSubstr("ca.crt does not exist; create one with `lockctl cert ca`"));
  EXPECT_THAT(refused("lockctl cert show"), HasSubstr("no certificates found"));
  done("lockctl cert ca");
  EXPECT_THAT(refused("lockctl cert server bücher.example", 2), HasSubstr("xn--"));
  EXPECT_THAT(refused("lockctl cert server \"$unset\"", 2), HasSubstr("invalid host ''"));
  EXPECT_THAT(refused("lockctl cert server a,,b", 2), HasSubstr("invalid host ''"));
  EXPECT_THAT(refused("lockctl cert server", 2), HasSubstr("missing HOST"));
  EXPECT_THAT(refused("lockctl cert client unix:alice", 2), HasSubstr("':' is reserved"));
  EXPECT_THAT(refused("lockctl cert client a --days 0", 2),
              HasSubstr("--days: 0 is out of range; use 1 to 36500"));
  EXPECT_THAT(refused("lockctl cert ca --renew --replace", 2), HasSubstr("cannot be used together"));
  EXPECT_THAT(refused("lockctl cert", 2),
              HasSubstr("missing subcommand (ca, server, client, renew, revoke, show)"));
  EXPECT_THAT(refused("lockctl cert show ca.key"), HasSubstr("ca.key contains a private key"));
  EXPECT_THAT(refused("lockctl cert ca --dir /proc/none"), HasSubstr("cannot create directory /proc/none"));
}

TEST_F(Cert, AcceptsTheFlagNamesOfOtherSubcommands) {
  done("lockctl cert ca && lockctl cert client a && lockctl cert client a --replace --ttl 40d");
  const auto shown = nlohmann::json::parse(done("lockctl cert ls a.crt --output json"));
  EXPECT_NEAR(shown["left_ms"].get<double>(), 40 * 86400e3, 600e3);
  EXPECT_THAT(refused("lockctl cert client b --lasts 36h", 2), HasSubstr("whole number of days"));
  EXPECT_THAT(refused("lockctl cert client b --lasts 36501d", 2), HasSubstr("the maximum is 36500d"));
  EXPECT_THAT(refused("lockctl cert client b --lasts 1d --days 1", 2), HasSubstr("cannot be used together"));
}

TEST_F(Cert, LeavesNoFilesOnAFullDisk) {
  fs::create_directory(at("disk"));
  if (::mount("tmpfs", at("disk").c_str(), "tmpfs", 0, "size=16k") != 0)
    GTEST_SKIP() << "mounting needs root";
  done("cd disk; lockctl cert ca");
  EXPECT_THAT(refused("cd disk; cat /dev/zero >full 2>/dev/null; lockctl cert server a"),
              HasSubstr("cannot write a.key: No space left on device"));
  EXPECT_EQ(done("ls disk"), "ca.crt\nca.key\nfull\n");
  ::umount2(at("disk").c_str(), MNT_DETACH);
}

}  // namespace
}  // namespace cert_verb_test
