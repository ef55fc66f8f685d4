using PublicApiGenerator;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Testing;

namespace Vivim.Tests.Client;

/// <summary>The libraries as their users get them.</summary>
public sealed class PackageTests
{
    [Theory]
    [InlineData(typeof(VivimClient))]
    [InlineData(typeof(Account))]
    [InlineData(typeof(IExtension))]
    [InlineData(typeof(TestNode))]
    public void The_public_API_changes_only_on_purpose(Type type)
    {
        // The compiler numbers its state machines, so that attribute changes with every private method.
        string[] ignored = [typeof(System.Runtime.CompilerServices.AsyncIteratorStateMachineAttribute).FullName!];
        var api = type.Assembly.GeneratePublicApi(new() { IncludeAssemblyAttributes = false, ExcludeAttributes = ignored });

        GeneratedFile.AssertCurrent(Repository.PathOf("libraries", type.Namespace!, "PublicApi.txt"), $"{api.TrimEnd()}\n");
    }

    [Fact]
    public void A_program_can_import_all_their_namespaces_at_once() =>
        Assert.Empty(ListClashes([typeof(Account), typeof(VivimClient), typeof(Hash256)], except: ""));

    /// <summary>The consensus has proposals too, and no extension has a use for its types.</summary>
    [Fact]
    public void So_can_an_extension_and_its_tests() => Assert.Empty(ListClashes(
        [typeof(IExtension), typeof(TestNode), typeof(VivimClient), typeof(Hash256)], except: "Vivim.Protocol.Consensus"));

    private static IEnumerable<string> ListClashes(Type[] oneOfEachPackage, string except) => oneOfEachPackage
        .SelectMany(type => type.Assembly.GetExportedTypes())
        .Where(type => !type.IsNested && type.Namespace != except)
        .GroupBy(type => type.Name).Where(same => same.Count() > 1).Select(same => same.Key);
}
