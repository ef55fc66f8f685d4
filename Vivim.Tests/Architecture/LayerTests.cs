using System.Xml.Linq;
using Mono.Cecil;
using static Vivim.Tests.Architecture.CompiledCode;

namespace Vivim.Tests.Architecture;

/// <summary>Checks the order of dependencies between projects, and between the folders of each.</summary>
public sealed class LayerTests
{
    private static readonly Dictionary<string, TypeDefinition> Known = Projects.SelectMany(Types)
        .Where(type => type.Namespace.StartsWith("Vivim.", StringComparison.Ordinal))
        // The parts ai and agents both generate their messages into this namespace.
        .Where(type => type.Namespace != "Vivim.Agents.Forms.V1")
        .ToDictionary(type => type.FullName);

    private static readonly ILookup<string, TypeDefinition> TypesByLayer = Written(Projects).Values.ToLookup(GetLayer);

    public static TheoryData<string> AllProjects => [.. Projects];

    public static TheoryData<string> AllLayers => [.. Layers];

    [Fact]
    public void Every_project_has_its_layer() =>
        Assert.Equal(
            Projects.Order(), Repository.ProjectFolders.Keys.Except(["Vivim.Tests", "Vivim.Benchmarks", "Vivim.Templates"]).Order());

    [Theory]
    [MemberData(nameof(AllProjects))]
    public void A_project_references_only_those_above_it(string project)
    {
        var declared = XDocument.Load(Repository.PathOfProject(project)).Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value));
        var compiled = Load(project).MainModule.AssemblyReferences.Select(reference => reference.Name)
            .Where(name => name.StartsWith("Vivim", StringComparison.Ordinal));

        Assert.Empty(declared.Union(compiled).Except(ListAllowed(project)));
    }

    /// <summary>Inside a project, the compiler does not keep this order.</summary>
    [Theory]
    [MemberData(nameof(AllLayers))]
    public void A_layer_uses_only_those_above_it(string layer)
    {
        var allowed = ListAllowed(layer).Append(layer).ToHashSet();
        var uses =
            from type in TypesByLayer[layer]
            from used in Used(type, Known)
            where !allowed.Contains(GetLayer(used))
            select $"{type.FullName} uses {used.FullName}";

        Assert.NotEmpty(TypesByLayer[layer]);
        Assert.Empty(uses);
    }

    [Fact]
    public void WebRtc_knows_no_actors() =>
        Assert.Empty(TypesByLayer["Vivim.Transport.WebRtc"].SelectMany(type => UsesOf(type, ["Akka"])));

    /// <summary>A folder's subfolders belong to it, and the files at a layer's top count as one more folder.</summary>
    [Theory]
    [MemberData(nameof(AllLayers))]
    public void No_folders_of_a_layer_import_each_other(string layer)
    {
        var types = TypesByLayer[layer].ToDictionary(type => type.FullName);
        var imports = types.Values.SelectMany(type => Used(type, types), (type, used) => (From: FolderOf(type), To: FolderOf(used)))
            .Where(import => import.From != import.To).Distinct().ToLookup(import => import.From, import => import.To);
        var reach = imports.ToDictionary(folder => folder.Key, folder => Reach(folder.Key, from => imports[from]));
        var cycles = reach.Select(folder => folder.Value.Where(other => reach.GetValueOrDefault(other)?.Contains(folder.Key) == true))
            .Select(cycle => string.Join(", ", cycle.Order())).Where(cycle => cycle.Length > 0).Distinct().ToList();
        Assert.True(cycles.Count == 0, $"{cycles.Count} cycles: {string.Join("; ", cycles)}");

        string FolderOf(TypeDefinition type) => type.Namespace.Split('.').ElementAtOrDefault(layer.Count('.') + 1) ?? "(top)";
    }

    private static IEnumerable<string> ListAllowed(string layer) => layer switch
    {
        "Vivim.Cli" => Layers.TakeWhile(name => name != "Vivim.Extensions"),
        "Vivim.Extensions" or "Vivim.Ledger" or "Vivim.Sqlite" or "Vivim.Transport.WebRtc" => ["Vivim.Protocol"],
        "Vivim.Mls" => [],
        "Vivim.Agents.Ai" =>
            ["Vivim.Protocol", "Vivim.Ledger", "Vivim.Sqlite", "Vivim.Storage", "Vivim.Extensions", "Vivim.Actors", "Vivim.Chain"],
        "Vivim.Faults" => ["Vivim.Protocol", "Vivim.Ledger", "Vivim.Client", "Vivim.Devices"],
        "Vivim.Simulator" => ["Vivim.Protocol", "Vivim.Ledger", "Vivim.Chain"],
        _ => Layers.TakeWhile(name => name != layer),
    };
}
