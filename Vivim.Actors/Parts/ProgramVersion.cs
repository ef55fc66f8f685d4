using System.Reflection;

namespace Vivim.Actors.Parts;

/// <summary>The version of this program.</summary>
public static class ProgramVersion
{
    /// <summary>The number, and after a plus sign the commit that it was built from.</summary>
    public static string Full { get; } =
        typeof(ProgramVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";

    /// <summary>The number alone, e.g. 0.1.0.</summary>
    public static string Number { get; } = Full.Split('+')[0];
}
