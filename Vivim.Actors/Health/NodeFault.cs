using Akka.Actor;

namespace Vivim.Actors.Health;

/// <summary>Published on the node's event stream when it cannot go on; the host stops with this sentence.</summary>
public sealed record NodeFault(string Reason) : INoSerializationVerificationNeeded;
