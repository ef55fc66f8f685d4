using Akka.Actor;

namespace Vivim.Actors.Health;

/// <summary>Published on the event stream when the node cannot continue. The host stops and reports the reason.</summary>
public sealed record NodeFault(string Reason) : INoSerializationVerificationNeeded;
