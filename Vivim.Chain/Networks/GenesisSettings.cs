using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Networks;

/// <summary>How a genesis is written at the first start.</summary>
internal sealed record GenesisSettings(string ChainId, int Validators, ChainParameters Parameters);
