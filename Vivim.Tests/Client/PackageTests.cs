using PublicApiGenerator;
using Vivim.Client;
using Vivim.Protocol;

namespace Vivim.Tests.Client;

/// <summary>The library as its users get it.</summary>
public sealed class PackageTests
{
    [Fact]
    public void The_public_API_changes_only_on_purpose()
    {
        // The compiler numbers its state machines, so that attribute changes with every private method.
        string[] ignored = [typeof(System.Runtime.CompilerServices.AsyncIteratorStateMachineAttribute).FullName!];
        var api = typeof(VivimClient).Assembly.GeneratePublicApi(new() { IncludeAssemblyAttributes = false, ExcludeAttributes = ignored });

        GeneratedFile.AssertCurrent(Repository.PathOf("Vivim.Client", "PublicApi.txt"), $"{api.TrimEnd()}\n");
    }

    [Fact]
    public void A_program_can_import_all_its_namespaces_at_once() => Assert.Empty(
        new[] { typeof(VivimClient), typeof(Hash256) }.SelectMany(type => type.Assembly.GetExportedTypes())
            .Where(type => !type.IsNested)
            .GroupBy(type => type.Name).Where(same => same.Count() > 1).Select(same => same.Key));
}
