// The file format of a backup, which holds a cluster's state at one log entry.
//
//   the line "lockd backup"
//   blocks   kind (1), length of the payload (4, little-endian), payload, crc32c (4; of the one of the block
//            before, of kind, length and payload: a block that is lost, doubled or in another's place is
//            noticed)
//
//   1 head   format version, when it was taken, cluster, entry, its term, members, version of lockd
//   2 piece  a snapshot chunk (image.hpp), in order
//   3 end    the number of chunks and their total size
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/request.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"

namespace wire {

// It rises with every change that older programs cannot read.
constexpr std::uint64_t kBackupFormat = 1;

struct BackupHead {
  std::uint64_t format = kBackupFormat;
  std::int64_t taken_ms = 0;  // Unix time of the client that took it; only for display
  lock::BackupSource source;
  bool operator==(const BackupHead&) const = default;
  FIELDS(format, taken_ms, source.cluster, source.index, source.term, source.members, source.version);
};
struct BackupEnd {
  std::uint64_t pieces = 0;
  std::uint64_t bytes = 0;
  bool operator==(const BackupEnd&) const = default;
  FIELDS(pieces, bytes);
};

// Each call returns the next bytes of the file.
class BackupWriter {
 public:
  std::string begin(const BackupHead& head);
  std::string piece(std::string_view piece);
  std::string end();

 private:
  std::string block(std::uint8_t kind, std::string_view payload);

  std::uint32_t checksum_ = 0;
  BackupEnd end_;
};

// Reads the file in parts of any size. It accepts only what a BackupWriter writes; an error is final.
class BackupReader {
 public:
  using Part = base::Variant<BackupHead, base::Bytes, BackupEnd>;

  void feed(std::string_view bytes);
  // Returns nullopt if more bytes are needed. Nothing may follow the BackupEnd.
  base::Result<std::optional<Part>> next();
  // Call this after all input was read. Returns an error unless the backup was complete.
  base::Status finish() const;

 private:
  base::Result<std::optional<Part>> read();
  base::Result<Part> decode(std::uint8_t kind, std::string_view payload);

  std::string buffer_;
  std::size_t consumed_ = 0;
  std::uint32_t checksum_ = 0;
  bool has_title_ = false, has_head_ = false, has_end_ = false;
  BackupEnd seen_;
  std::optional<base::Error> error_;
};

}  // namespace wire
