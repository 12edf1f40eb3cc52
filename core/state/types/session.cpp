#include "core/state/types/session.hpp"

template struct base::VariantOperations<lock::Outcome>;
