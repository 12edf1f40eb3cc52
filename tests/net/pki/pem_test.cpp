// Tests PEM files in the forms in which users have them.
#include "net/pki/pem.hpp"

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <unistd.h>

#include "net/pki/certificate.hpp"
#include "net/pki/certificate_authority.hpp"
#include "net/pki/period.hpp"
#include "tests/isolation.hpp"

namespace pki_test {
namespace {

using testing::HasSubstr;

const pki::Credentials& ca() {
  static const auto made = pki::make_ca(pki::Time(std::chrono::hours(24 * 20000)), pki::days(10));
  return made;
}

std::string replaced(std::string text, const std::string& what, const std::string& by) {
  for (std::size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += by.size())
    text.replace(at, what.size(), by);
  return text;
}

std::string fault_of_certificate(const std::string& text) {
  const auto parsed = pki::parse_certificates({"a.crt", text});
  return parsed ? "" : parsed.error();
}
std::string fault_of_key(const std::string& text) {
  const auto parsed = pki::parse_key({"a.key", text});
  return parsed ? "" : parsed.error();
}

// Writes the text to a file and reads it back.
pki::PemFile read_back(const std::string& text) {
  const auto path = std::filesystem::temp_directory_path() / ("pem-test-" + std::to_string(::getpid()));
  std::ofstream(path, std::ios::binary) << text;
  const auto file = pki::read_pem_file(path.string());
  std::filesystem::remove(path);
  return file ? file.value() : pki::PemFile{"", file.error()};
}

TEST(Pem, IsReadAsWindowsSavesIt) {
  for (const auto& pem : {ca().certificate, ca().key}) {
    const auto crlf = replaced(pem, "\n", "\r\n");
    std::string utf16 = "\xFF\xFE";
    for (const char c : crlf) utf16 += {c, '\0'};
    for (const auto& saved : {crlf, "\xEF\xBB\xBF" + crlf, utf16}) {
      const auto file = read_back(saved);
      const bool is_key = pem.find("PRIVATE") != std::string::npos;
      EXPECT_EQ(is_key ? fault_of_key(file.text) : fault_of_certificate(file.text), "");
    }
  }
}

TEST(Period, IsWrittenAsInRfc3339) {
  using namespace std::chrono;
  EXPECT_EQ(pki::timestamp_of(pki::Time(0s)), "1970-01-01T00:00:00Z");
  EXPECT_EQ(pki::timestamp_of(pki::Time(-1s)), "1969-12-31T23:59:59Z");
  EXPECT_EQ(pki::timestamp_of(sys_days(year(2024) / 2 / 29) + 23h + 59min + 58s), "2024-02-29T23:59:58Z");
  EXPECT_EQ(pki::date_of(sys_days(year(9999) / 12 / 31)), "9999-12-31");
}

TEST(Pem, MayContainOtherText) {
  const auto both = "issued for a\n" + ca().key + ca().certificate + ca().certificate;
  EXPECT_EQ(pki::parse_certificates({"a.crt", both})->size(), 2u);
  EXPECT_EQ(fault_of_key(ca().certificate + ca().key), "");
}

TEST(Pem, ReportsAnInvalidCertificate) {
  EXPECT_THAT(fault_of_certificate(""), HasSubstr("a.crt contains no PEM certificate"));
  EXPECT_THAT(fault_of_certificate(ca().key), HasSubstr("a.crt contains a private key"));
  EXPECT_THAT(fault_of_certificate(replaced(ca().certificate, "CERTIFICATE", "CERTIFICATE REQUEST")),
              HasSubstr("a.crt contains a certificate signing request (CSR)"));
  const auto cut = ca().certificate.substr(0, 300);
  EXPECT_THAT(fault_of_certificate(cut), HasSubstr("a.crt: certificate 1 is corrupt"));
  EXPECT_THAT(fault_of_certificate(ca().certificate + cut), HasSubstr("certificate 2 is corrupt"));
}

std::string encrypted(bool traditional) {
  const auto key = pki::parse_key({"", ca().key});
  const pki::BioHandle memory(BIO_new(BIO_s_mem()));
  auto* secret = reinterpret_cast<const unsigned char*>("tiger");
  const auto write = traditional ? PEM_write_bio_PrivateKey_traditional : PEM_write_bio_PrivateKey;
  write(memory.get(), key->get(), EVP_aes_128_cbc(), secret, 5, nullptr, nullptr);
  return pki::written(memory);
}

TEST(Pem, ReportsAnInvalidKey) {
  EXPECT_THAT(fault_of_key(encrypted(false)), HasSubstr("a.key is encrypted"));
  EXPECT_THAT(fault_of_key(encrypted(true)), HasSubstr("a.key is encrypted"));
  EXPECT_THAT(fault_of_key(ca().certificate), HasSubstr("a.key contains no PEM private key"));
  EXPECT_THAT(fault_of_key(ca().key.substr(0, 100)), HasSubstr("a.key: the private key is corrupt"));
  const auto other = pki::make_ca(pki::Time(), pki::days(1));
  const auto opened =
      pki::CertificateAuthority::open({"ca.crt", ca().certificate}, {"ca.key", other.key}, {});
  ASSERT_FALSE(opened);
  EXPECT_THAT(opened.error(), HasSubstr("ca.key does not match ca.crt"));
}

TEST(Pem, HasASizeLimit) {
  const auto endless = pki::read_pem_file("/dev/zero");
  ASSERT_FALSE(endless);
  EXPECT_THAT(endless.error(), HasSubstr("/dev/zero is larger than 1 MiB"));
  EXPECT_THAT(pki::read_pem_file("/nonexistent").error(), HasSubstr("No such file"));
  EXPECT_THAT(pki::read_pem_file("/").error(), HasSubstr("cannot read /: Is a directory"));
}

}  // namespace
}  // namespace pki_test
