namespace Vivim.Tests.Gateway;

/// <summary>How a process ended.</summary>
internal sealed record NodeExit(int Code, string Error);
