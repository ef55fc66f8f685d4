namespace Vivim.Protocol;

/// <summary>
/// Marks a deterministic core whose name does not end in Core.
/// A test checks that neither the type nor its dependencies use a clock, a disk, the network, randomness or an actor.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class DeterministicAttribute : Attribute;
