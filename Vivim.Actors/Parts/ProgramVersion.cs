using System.Reflection;

namespace Vivim.Actors.Parts;

/// <summary>The version of this program.</summary>
public static class ProgramVersion
{
    /// <summary>The version number, followed by a plus sign and the commit of the build.</summary>
    public static string Full { get; } =
        typeof(ProgramVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";

    /// <summary>The number alone, e.g. 0.1.0.</summary>
    public static string Number { get; } = Full.Split('+')[0];
}
