using Vivim.Faults.Processes;

namespace Vivim.Tests;

/// <summary>A test that runs a program. It is skipped if the program is not installed.</summary>
internal sealed class ProgramFactAttribute : FactAttribute
{
    public ProgramFactAttribute(string program)
    {
        Program = program;
        Skip = SystemProgram.Find(program) is null ? $"it needs the program {program}" : null!;
    }

    public string Program { get; }
}

/// <inheritdoc cref="ProgramFactAttribute"/>
internal sealed class ProgramTheoryAttribute : TheoryAttribute
{
    public ProgramTheoryAttribute(string program)
    {
        Program = program;
        Skip = new ProgramFactAttribute(program).Skip;
    }

    public string Program { get; }
}
