namespace Vivim.Actors.Parts;

/// <summary>The node cannot start. The message is one sentence saying why and what to do.</summary>
public sealed class StartException(string message) : Exception(message);
