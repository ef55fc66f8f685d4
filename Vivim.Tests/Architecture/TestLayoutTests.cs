using Mono.Cecil;

namespace Vivim.Tests.Architecture;

public sealed class TestLayoutTests
{
    private static readonly string[] NodesAndPrograms =
    [
        "Vivim.Tests.Gateway.NodeProcess", "Vivim.Gateway.Node.RunningNode", "Vivim.Cli.Demo.GatewayProcess",
        "Vivim.Faults.Processes.SystemProgram",
    ];

    private readonly Dictionary<string, TypeDefinition> known = CompiledCode.Written("Vivim.Tests", "Vivim.Faults");

    private IEnumerable<TypeDefinition> TestClasses =>
        known.Values.Where(type => !type.IsAbstract && type.Name.EndsWith("Tests", StringComparison.Ordinal));

    [Fact]
    public void Only_the_smoke_test_of_the_quick_tier_reaches_a_node_or_another_program()
    {
        // Need only asks whether a program is installed.
        known.Remove(typeof(Need).FullName!);
        var used = known.Values.ToDictionary(type => type, type => CompiledCode.Used(type, known).ToList());
        var starters = known.Values.Where(type => CompiledCode.UsesOf(type, NodesAndPrograms).Any()).ToHashSet();

        var unmarked = TestClasses.Where(test => !test.CustomAttributes.Any(IsTier))
            .Where(test => starters.Overlaps(CompiledCode.Reach(test, type => used[type]).Append(test)));

        Assert.Equal([nameof(Cli.SmokeTests)], unmarked.Select(test => test.Name));
    }

    [Theory]
    [InlineData("system", typeof(SystemPart), @"(?i)system_parts=\([^)]*\b")]
    [InlineData("soak", typeof(SoakPart), "run_soak_tests ")]
    public void A_tier_runs_each_of_its_parts(string tier, Type parts, string prefix)
    {
        var script = File.ReadAllText(Repository.PathOfScript("harness", $"{tier}.sh"));

        Assert.All(Enum.GetNames(parts), part => Assert.Matches($@"{prefix}{part}\b", script));
    }

    [Fact]
    public void The_folders_of_the_tests_mirror_the_projects()
    {
        string[] folders = [.. CompiledCode.Written(CompiledCode.Projects).Values.Select(type => type.Namespace).Distinct(),
            .. CompiledCode.Layers, "Vivim.Architecture", "Vivim.Releases", "Vivim.SamplePart"];
        Assert.All(TestClasses, test => Assert.Contains(test.Namespace.Replace(".Tests", "", StringComparison.Ordinal), folders));
    }

    private static bool IsTier(CustomAttribute attribute) =>
        attribute.AttributeType.Name is nameof(SystemTestAttribute) or nameof(SoakTestAttribute);
}
