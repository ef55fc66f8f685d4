using System.CommandLine;

namespace Vivim.Cli.Usage;

/// <summary>A group that does something of its own without any argument, where other groups show their help.</summary>
internal sealed class DefaultCommand(string name, string description) : Command(name, description);
