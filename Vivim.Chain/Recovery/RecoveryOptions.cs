using Vivim.Protocol.Keys;

namespace Vivim.Chain.Recovery;

/// <summary>The risks that an operator accepts in order to recover signers.</summary>
/// <param name="AcceptsRisk">Whether the keys may sign at a height at which they may have signed before.</param>
/// <param name="Excluded">Other validators whose answers are not awaited, because their rows are lost too.</param>
public sealed record RecoveryOptions(bool AcceptsRisk, IReadOnlyList<PublicKey> Excluded);
