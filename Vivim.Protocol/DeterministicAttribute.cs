namespace Vivim.Protocol;

/// <summary>
/// Marks a deterministic core whose name does not end in Core. A test holds that neither it nor anything that it uses touches a clock,
/// a disk, the network, chance or an actor.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class DeterministicAttribute : Attribute;
