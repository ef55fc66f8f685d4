using System.Runtime.Loader;
using Mono.Cecil;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Extensions;
using Vivim.Gateway;
using Vivim.Gateway.Extending;
using Vivim.Testing;

namespace Vivim.Tests.Agents.Extending;

public sealed class ExtensionLoadingTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public void Each_subfolder_is_loaded_apart_and_shares_only_the_interface()
    {
        TestExtension.InstallTemplate(folder.FullName, "my extension");
        TestExtension.InstallTemplate(folder.FullName, "second");
        folder.CreateSubdirectory("lost+found");
        folder.CreateSubdirectory("..data");
        File.WriteAllText(Path.Combine(folder.FullName, "README"), "ours");

        var loaded = ExtensionFolder.Load(folder.FullName);

        Assert.Equal(["trending", "trending"], loaded.Select(extension => extension.Name));
        Assert.Equal(3, loaded.Select(one => one.GetType()).Append(typeof(TagsExtension))
            .Select(type => AssemblyLoadContext.GetLoadContext(type.Assembly)).Distinct().Count());
        Assert.Equal(
            "the extension trending cannot start: the extension trending has the name trending already",
            Assert.Throws<StartException>(() => Wing.ListAll(loaded)).Message);
    }

    [Theory]
    [InlineData("0.2.0.0")]
    [InlineData("9.0.0.0")]
    public void An_extension_for_another_release_is_refused_with_both_versions(string version)
    {
        var path = TestExtension.InstallTemplate(folder.FullName);
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        using (var module = ModuleDefinition.ReadModule(path, new() { InMemory = true, AssemblyResolver = resolver }))
        {
            module.AssemblyReferences.Single(name => name.Name == "Vivim.Extensions").Version = Version.Parse(version);
            module.Write(path);
        }

        var refusal = Assert.Throws<StartException>(() => ExtensionFolder.Load(folder.FullName)).Message;

        Assert.StartsWith($"the extension in {Path.GetDirectoryName(path)} cannot be loaded", refusal, StringComparison.Ordinal);
        Assert.Contains($"built for Vivim.Extensions {version[..5]}, and this node has 0.", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_that_holds_no_whole_extension_is_named()
    {
        var path = TestExtension.InstallTemplate(folder.FullName);
        var own = Path.GetDirectoryName(path)!;

        Assert.Contains("name the folder above it", Refuse(own), StringComparison.Ordinal);
        Assert.Contains("absent cannot be read", Refuse(Path.Combine(folder.FullName, "absent")), StringComparison.Ordinal);
        File.WriteAllText(path, "half a download");
        Assert.StartsWith($"the extension in {own} cannot be loaded", Refuse(folder.FullName), StringComparison.Ordinal);
        File.Delete(Path.ChangeExtension(path, ".deps.json"));
        Assert.Contains("needs exactly one file *.deps.json", Refuse(folder.FullName), StringComparison.Ordinal);

        static string Refuse(string extensions) => Assert.Throws<StartException>(() => ExtensionFolder.Load(extensions)).Message;
    }

    [Theory]
    [InlineData("My-Name", "", "cannot be named \"My-Name\"")]
    [InlineData("chain", "", "the node has the name chain already")]
    [InlineData("reputation", "", "the node has the name reputation already")]
    [InlineData("own", "CREATE TABEL own_a (a TEXT PRIMARY KEY)", "the migration 1 fails")]
    [InlineData("own", "CREATE TABLE own_a (a TEXT)", "the table own_a needs a primary key")]
    [InlineData("own", "CREATE TABLE tags (a TEXT PRIMARY KEY)", "table tags must be in lower case, and begin with own_")]
    [InlineData("agent", "CREATE TABLE agent_key (a TEXT PRIMARY KEY)", "the node has the table agent_key already")]
    public void An_invalid_name_or_table_is_refused_before_anything_is_opened(string name, string migration, string cause)
    {
        var extension = new TestExtension(name, builder =>
        {
            if (migration.Length > 0) builder.AddMigration(migration);
        });

        var refusal = Assert.Throws<StartException>(() => Wing.ListAll(extension)).Message;

        Assert.Contains(name, refusal, StringComparison.Ordinal);
        Assert.Contains(cause, refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("configure", "InvalidOperationException: no licence")]
    [InlineData("hocon", "line")]
    [InlineData("agent", "the node has the agent moderation already")]
    [InlineData("tool", "the node has the tool list_rings already")]
    [InlineData("worker", "its worker gc-extra clashes with the worker gc of chain")]
    [InlineData("setting", "vivim.extensions.own.size = \"many\" is not possible; allowed: a whole number from 1 to 9")]
    public async Task A_start_that_an_extension_fails_names_it(string fault, string cause)
    {
        var extension = new TestExtension("own", builder =>
        {
            builder.AddSetting("size", "many");
            if (fault == "configure") throw new InvalidOperationException("no licence");
            if (fault == "hocon") builder.AddAgent("desk", _ => null!, "interval = {");
            if (fault == "agent") builder.AddAgent("moderation", _ => null!);
            if (fault == "tool") builder.AddTool("list_rings", "Lists.", _ => () => 1);
            if (fault == "worker") builder.AddWorker("gc-extra", _ => new LoopWorker(""));
            if (fault == "setting") builder.AddWorker("own", node => new LoopWorker($"{node.Settings.GetNumber("size", 1, 9)}"));
        });

        var refusal = await Assert.ThrowsAsync<StartException>(() => TestNode.StartAsync(extension));

        Assert.StartsWith("the extension own cannot start: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_folder_is_read_from_the_same_sources_as_any_setting()
    {
        var file = Path.Combine(folder.FullName, "node.conf");
        File.WriteAllText(file, "vivim.extensions { folder = \"~/in file\", trending.size = 3 }");
        Dictionary<string, string> environment = new() { ["HOME"] = "/home/ann" };
        Dictionary<string, string> options = [];

        Assert.Equal("/home/ann/in file", Peek());
        environment["VIVIM_EXTENSIONS_FOLDER"] = "variable";
        Assert.Equal("variable", Peek());
        options[ExtensionFolder.Key] = "option";
        Assert.Equal("option", Peek());

        string Peek() => SettingsReader.Peek(ExtensionFolder.Key, file, environment, options);
    }
}
