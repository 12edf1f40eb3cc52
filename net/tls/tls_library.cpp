#include "net/tls/tls_library.hpp"

#include <algorithm>
#include <map>
#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/params.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <string_view>
#include <sys/random.h>
#include <vector>

namespace net {

namespace {

using Names = std::vector<std::string_view>;

const std::map<int, Names> kNeeded = {
    {OSSL_OP_DIGEST, {"SHA1", "SHA2-256", "SHA2-384", "SHA2-512", "SHAKE-256"}},
    {OSSL_OP_CIPHER, {"AES-128-GCM", "AES-256-GCM", "ChaCha20-Poly1305", "AES-256-CTR", "AES-256-CBC"}},
    {OSSL_OP_MAC, {"HMAC"}},
    {OSSL_OP_KDF, {"HKDF", "TLS13-KDF"}},
    {OSSL_OP_RAND, {"CTR-DRBG", "SEED-SRC"}},
    {OSSL_OP_KEYMGMT, {"EC", "X25519", "X448", "ED25519", "ED448", "RSA", "RSA-PSS", "HKDF", "HMAC"}},
    {OSSL_OP_KEYEXCH, {"ECDH", "X25519", "X448"}},
    {OSSL_OP_SIGNATURE, {"ECDSA", "ED25519", "ED448", "RSA"}},
    {OSSL_OP_DECODER, {"EC", "ED25519", "ED448", "RSA", "RSA-PSS"}},
};

const Names kGroups = {"x25519", "secp256r1", "x448", "secp521r1", "secp384r1"};

// These key formats are Microsoft's, or aliases of other formats.
constexpr const char* kUnneededForms[] = {"input=msblob", "input=pvk", "structure=rsa", "structure=ec"};

// `names` is a colon-separated list.
bool is_needed(const Names& needed, std::string_view names) {
  while (!names.empty()) {
    const auto name = names.substr(0, names.find(':'));
    if (std::ranges::find(needed, name) != needed.end()) return true;
    names.remove_prefix(std::min(name.size() + 1, names.size()));
  }
  return false;
}

bool is_needed(const Names& needed, const OSSL_ALGORITHM& algorithm) {
  const std::string_view properties = algorithm.property_definition ? algorithm.property_definition : "";
  return is_needed(needed, algorithm.algorithm_names) &&
         std::ranges::none_of(kUnneededForms, [&](const char* form) { return properties.ends_with(form); });
}

// OpenSSL's default provider, which implements the algorithms.
OSSL_PROVIDER* default_provider = nullptr;

std::map<int, std::vector<OSSL_ALGORITHM>> reduce_algorithms() {
  std::map<int, std::vector<OSSL_ALGORITHM>> reduced;
  for (const auto& [operation, needed] : kNeeded) {
    auto& algorithms = reduced[operation];
    int ignored = 0;
    const auto* each = OSSL_PROVIDER_query_operation(default_provider, operation, &ignored);
    for (; each != nullptr && each->algorithm_names != nullptr; ++each) {
      if (is_needed(needed, *each)) algorithms.push_back(*each);
    }
    algorithms.push_back({nullptr, nullptr, nullptr, nullptr});
  }
  return reduced;
}

// OpenSSL calls this on the thread that first needs the operation.
const OSSL_ALGORITHM* needed_algorithms(void*, int operation, int* no_cache) {
  static const auto reduced = reduce_algorithms();
  *no_cache = 0;
  const auto needed = reduced.find(operation);
  return needed == reduced.end() ? nullptr : needed->second.data();
}

// The callback to which OpenSSL's provider reports its key exchange groups.
struct GroupCallback {
  OSSL_CALLBACK* callback;
  void* argument;
};

int report_if_needed(const OSSL_PARAM* group, void* to) {
  const auto& [callback, argument] = *static_cast<const GroupCallback*>(to);
  const char* name = "";
  const auto* found = OSSL_PARAM_locate_const(group, OSSL_CAPABILITY_TLS_GROUP_NAME);
  if (found != nullptr && OSSL_PARAM_get_utf8_string_ptr(found, &name) == 1 && !is_needed(kGroups, name))
    return 1;
  return callback(group, argument);
}

// Filters the groups. OpenSSL would look up the algorithm of each of fifty, most of them not in TLS 1.3.
int capabilities(void*, const char* capability, OSSL_CALLBACK* callback, void* argument) {
  GroupCallback listener{callback, argument};
  return OSSL_PROVIDER_get_capabilities(default_provider, capability, report_if_needed, &listener);
}

template <class Function>
OSSL_DISPATCH entry(int id, Function* function) {
  return {id, reinterpret_cast<void (*)()>(function)};
}

int begin_provider(const OSSL_CORE_HANDLE*, const OSSL_DISPATCH*, const OSSL_DISPATCH** functions,
                   void** context) {
  static const OSSL_DISPATCH table[] = {entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, needed_algorithms),
                                        entry(OSSL_FUNC_PROVIDER_GET_CAPABILITIES, capabilities),
                                        {0, nullptr}};
  *functions = table;
  *context = OSSL_PROVIDER_get0_provider_ctx(default_provider);
  return 1;
}

int random_bytes(unsigned char* bytes, int count) {
  while (count > 0) {
    const auto got = ::getrandom(bytes, static_cast<std::size_t>(count), 0);
    if (got < 0) return 0;
    bytes += got;
    count -= static_cast<int>(got);
  }
  return 1;
}

int random_status() {
  return 1;
}

// Seeding one of OpenSSL's generators for each context and thread would take longer than a handshake.
void use_kernel_randomness() {
  static const RAND_METHOD method = {nullptr, random_bytes, nullptr, nullptr, random_bytes, random_status};
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  RAND_set_rand_method(&method);
#pragma GCC diagnostic pop
}

// Loading all algorithm names and error strings would be half of lockctl's TLS start-up. Every context starts
// with all registered names, so only the digests are registered: signature verification finds them by their
// short names. net/pki/pem.cpp loads the error strings that it needs.
void skip_names_and_error_strings() {
  OPENSSL_init_crypto(
      OPENSSL_INIT_NO_ADD_ALL_CIPHERS | OPENSSL_INIT_NO_ADD_ALL_DIGESTS | OPENSSL_INIT_NO_LOAD_CRYPTO_STRINGS,
      nullptr);
  for (const auto* digest : {EVP_sha1(), EVP_sha256(), EVP_sha384(), EVP_sha512()}) {
    OBJ_NAME_add(OBJ_nid2sn(EVP_MD_get_type(digest)), OBJ_NAME_TYPE_MD_METH,
                 reinterpret_cast<const char*>(digest));
  }
}

OSSL_LIB_CTX* make_library() {
  // openssl.cnf is meant for other programs, and this process needs no cleanup at exit.
  skip_names_and_error_strings();
  OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr);
  use_kernel_randomness();
  auto* library = OSSL_LIB_CTX_new();
  // The default provider looks for digests in its own library context, so it is loaded into this one. After
  // unloading it stays there, but its algorithms are no longer found by name.
  default_provider = library ? OSSL_PROVIDER_load(library, "default") : nullptr;
  const bool is_reduced =
      default_provider != nullptr && OSSL_PROVIDER_add_builtin(library, "lockd", begin_provider) == 1 &&
      OSSL_PROVIDER_load(library, "lockd") != nullptr && OSSL_PROVIDER_unload(default_provider) == 1;
  return is_reduced ? library : nullptr;
}

}  // namespace

OSSL_LIB_CTX* tls_library() {
  static OSSL_LIB_CTX* const library = make_library();
  return library;
}

}  // namespace net
