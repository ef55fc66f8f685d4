using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Actors.Parts;

/// <summary>Which network a node belongs to. The chain's part offers this in <see cref="NodeStage.Stores"/>.</summary>
/// <param name="Operator">The did:key of the operator key in the network's folder.</param>
public sealed record NetworkIdentity(GenesisFile Genesis, Did Operator);
