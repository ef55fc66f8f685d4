using Mono.Cecil;

namespace Vivim.Tests.Architecture;

public sealed class TestLayoutTests
{
    private static readonly string[] ProcessesAndServers =
    [
        "System.Diagnostics.Process.Start", "System.Net.Sockets.TcpListener", "Microsoft.AspNetCore.Builder.WebApplication",
        "Akka.Cluster.Cluster.Join", "Akka.Cluster.Cluster.JoinAsync", "Vivim.Gateway.Node.RunningNode",
    ];

    private readonly Dictionary<string, TypeDefinition> known = CompiledCode.Written("Vivim.Tests", "Vivim.Faults");

    private IEnumerable<TypeDefinition> TestClasses =>
        known.Values.Where(type => !type.IsAbstract && type.Name.EndsWith("Tests", StringComparison.Ordinal));

    [Fact]
    public void A_class_that_reaches_a_process_or_a_server_is_marked_slow()
    {
        var used = known.Values.ToDictionary(type => type, type => CompiledCode.Used(type, known).ToList());
        var starts = known.Values.ToDictionary(type => type, type => CompiledCode.UsesOf(type, ProcessesAndServers).ToList());
        Assert.NotEmpty(starts[known["Vivim.Tests.Gateway.NodeProcess"]]);

        var unmarked = string.Join('\n', TestClasses
            .Where(test => !test.CustomAttributes.Any(attribute => attribute.AttributeType.Name is nameof(SlowAttribute)))
            .SelectMany(test => CompiledCode.Reach(test, type => used[type]).Append(test).SelectMany(type => starts[type]).Take(1)
                .Select(reason => $"{test.Name} needs [Slow]: {reason}")));
        Assert.True(unmarked.Length == 0, unmarked);
    }

    [Fact]
    public void The_folders_of_the_tests_mirror_the_projects()
    {
        string[] folders = [.. CompiledCode.Written(CompiledCode.Layers).Values.Select(type => type.Namespace).Distinct(),
            .. CompiledCode.Layers, "Vivim.Architecture", "Vivim.SamplePart"];
        Assert.All(TestClasses, test => Assert.Contains(test.Namespace.Replace(".Tests", "", StringComparison.Ordinal), folders));
    }
}
