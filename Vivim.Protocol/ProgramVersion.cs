using System.Reflection;

namespace Vivim.Protocol;

/// <summary>The version of VIVIM that this program contains.</summary>
public static class ProgramVersion
{
    /// <summary>The number alone, such as 0.2.0.</summary>
    public static string Number { get; } =
        typeof(ProgramVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <summary>
    /// The number, followed by a plus sign and the commit if the build knew it. The commit is in the program's
    /// runtimeconfig.json, because in an assembly it would make each commit recompile the program.
    /// </summary>
    public static string Full { get; } = AppContext.GetData("Vivim.Commit") is string commit ? $"{Number}+{commit}" : Number;
}
