#include "cli/lockd/origins.hpp"

namespace lockd {

void Origins::set_variable(const std::string& setting, const std::string& variable) {
  origins_.try_emplace(setting, Origin{variable, false});
}

void Origins::set_line(const std::string& setting, const std::string& file, std::size_t line) {
  origins_.try_emplace(setting, Origin{file + ":" + std::to_string(line), true});
}

std::string Origins::place(const std::string& setting) const {
  return origins_.contains(setting) ? origins_.at(setting).place : "";
}

bool Origins::is_in_file(const std::string& setting) const {
  return origins_.contains(setting) && origins_.at(setting).is_in_file;
}

std::string Origins::prefix(const std::string& setting) const {
  return is_in_file(setting) ? place(setting) + ": " + setting : name(setting);
}

std::string Origins::name(const std::string& setting) const {
  if (is_in_file(setting)) return setting + " (" + place(setting) + ")";
  return origins_.contains(setting) ? place(setting) : "--" + setting;
}

}  // namespace lockd
