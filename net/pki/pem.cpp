#include "net/pki/pem.hpp"

#include <openssl/decoder.h>
#include <openssl/err.h>
#include <openssl/pem.h>

namespace pki {
namespace {

constexpr std::string_view kCrlBegin = "-----BEGIN X509 CRL";

BioHandle reader_of(const std::string& text) {
  return BioHandle(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

// Loads the error strings of OpenSSL's parsers, which net/tls/tls_library.cpp skips at start-up.
void load_reasons() {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  for (const auto load :
       {ERR_load_ASN1_strings, ERR_load_PEM_strings, ERR_load_EVP_strings, ERR_load_X509_strings})
    load();
#pragma GCC diagnostic pop
}

std::string last_reason() {
  if (ERR_peek_last_error() == 0) return {};
  load_reasons();
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  return reason ? reason : "unknown";
}

// This passphrase callback always fails, because no user is present to type one.
int refuse_passphrase(char*, int, int, void*) {
  return -1;
}

// Decodes the PEM layer separately, because net/tls/tls_library.cpp omits OpenSSL's PEM decoder.
KeyHandle read_key(BIO* reader, OSSL_LIB_CTX* library) {
  unsigned char* bytes = nullptr;
  long size = 0;
  if (PEM_bytes_read_bio(&bytes, &size, nullptr, PEM_STRING_EVP_PKEY, reader, refuse_passphrase, nullptr) !=
      1)
    return nullptr;
  EVP_PKEY* key = nullptr;
  const std::unique_ptr<OSSL_DECODER_CTX, FreeWith<OSSL_DECODER_CTX_free>> decoder(
      OSSL_DECODER_CTX_new_for_pkey(&key, "DER", nullptr, nullptr, EVP_PKEY_KEYPAIR, library, nullptr));
  const unsigned char* from = bytes;
  auto left = static_cast<std::size_t>(size);
  OSSL_DECODER_from_data(decoder.get(), &from, &left);
  OPENSSL_clear_free(bytes, static_cast<std::size_t>(size));
  return KeyHandle(key);
}

std::string without_certificate(const PemFile& file) {
  if (file.text.find("PRIVATE KEY-----") != std::string::npos)
    return " contains a private key, not a certificate";
  if (file.text.find("CERTIFICATE REQUEST-----") != std::string::npos)
    return " contains a certificate signing request (CSR), not a certificate; have your CA sign it";
  if (file.text.find(kCrlBegin) != std::string::npos)
    return " contains only a certificate revocation list (CRL); append it to the CA certificate";
  return " contains no PEM certificate (-----BEGIN CERTIFICATE-----); "
         "convert DER with `openssl x509 -inform DER`";
}

}  // namespace

std::string written(const BioHandle& memory) {
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(memory.get(), &bytes);
  return {bytes, static_cast<std::size_t>(size)};
}

base::Result<std::vector<X509Handle>> parse_certificates(const PemFile& file, OSSL_LIB_CTX* library) {
  const auto reader = reader_of(file.text);
  std::vector<X509Handle> certificates;
  ERR_clear_error();
  for (;;) {
    auto* certificate = X509_new_ex(library, nullptr);
    const bool is_read = PEM_read_bio_X509(reader.get(), &certificate, nullptr, nullptr) != nullptr;
    X509Handle owned(certificate);
    if (!is_read) break;
    certificates.push_back(std::move(owned));
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) {
    return base::Error{file.path + ": certificate " + std::to_string(certificates.size() + 1) +
                       " is corrupt (" + last_reason() + "); copy the file again"};
  }
  ERR_clear_error();
  if (certificates.empty()) return base::Error{file.path + without_certificate(file)};
  return certificates;
}

base::Result<std::vector<CrlHandle>> parse_crls(const PemFile& file, OSSL_LIB_CTX* library) {
  std::vector<CrlHandle> crls;
  if (file.text.find(kCrlBegin) == std::string::npos) return crls;
  const auto reader = reader_of(file.text);
  ERR_clear_error();
  for (;;) {
    auto* crl = X509_CRL_new_ex(library, nullptr);
    const bool is_read = PEM_read_bio_X509_CRL(reader.get(), &crl, refuse_passphrase, nullptr) != nullptr;
    CrlHandle owned(crl);
    if (!is_read) break;
    crls.push_back(std::move(owned));
  }
  // OpenSSL skips a block whose first line is indented or joined to another line.
  std::size_t blocks = 0;
  for (std::size_t at = 0; (at = file.text.find(kCrlBegin, at)) != std::string::npos; ++at) ++blocks;
  ERR_clear_error();
  if (crls.size() == blocks) return crls;
  return base::Error{file.path + ": a certificate revocation list (CRL) is corrupt; copy the file again"};
}

base::Result<KeyHandle> parse_key(const PemFile& file, OSSL_LIB_CTX* library) {
  const auto reader = reader_of(file.text);
  ERR_clear_error();
  auto key = read_key(reader.get(), library);
  const auto reason = last_reason();
  ERR_clear_error();
  if (key) return key;
  // This matches "BEGIN ENCRYPTED PRIVATE KEY" and "Proc-Type: 4,ENCRYPTED" (RFC 1421).
  if (file.text.find("ENCRYPTED") != std::string::npos) {
    return base::Error{
        file.path +
        " is encrypted, and passphrases are not supported; decrypt it with `openssl pkey -in FILE`"};
  }
  if (file.text.find("PRIVATE KEY-----") == std::string::npos)
    return base::Error{file.path + " contains no PEM private key (-----BEGIN PRIVATE KEY-----)"};
  return base::Error{file.path + ": the private key is corrupt (" + reason + "); copy the file again"};
}

std::string pem_of(X509& certificate) {
  const BioHandle memory(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_X509(memory.get(), &certificate) == 1);
  return written(memory);
}

std::string pem_of(X509_CRL& crl) {
  const BioHandle memory(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_X509_CRL(memory.get(), &crl) == 1);
  return written(memory);
}

std::string pem_of(EVP_PKEY& key) {
  const BioHandle memory(BIO_new(BIO_s_secmem()));
  CHECK(PEM_write_bio_PrivateKey(memory.get(), &key, nullptr, nullptr, 0, nullptr, nullptr) == 1);
  return written(memory);
}

}  // namespace pki
