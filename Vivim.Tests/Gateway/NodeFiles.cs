namespace Vivim.Tests.Gateway;

/// <summary>A folder for one node's data and settings, deleted at the end.</summary>
internal sealed class NodeFiles : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("vivim-node-");

    /// <summary>The data folder. The node makes it.</summary>
    public string Data => PathOf("data");

    public string Genesis => Path.Combine(Data, "genesis");

    /// <summary>A path beside the data folder.</summary>
    public string PathOf(string name) => Path.Combine(root.FullName, name);

    /// <summary>A settings file for <c>--config</c>.</summary>
    /// <param name="vivim">What stands in the section <c>vivim {}</c>.</param>
    public string Settings(string vivim)
    {
        var path = PathOf("settings.conf");
        File.WriteAllText(path, $"vivim {{\n{vivim}\n}}\n");
        return path;
    }

    /// <summary>Another folder with a copy of the data, to spoil.</summary>
    /// <param name="folder">Another folder beside the data folder, to copy in its place.</param>
    public NodeFiles Copy(string folder = "data")
    {
        var copy = new NodeFiles();
        foreach (var file in Directory.EnumerateFiles(PathOf(folder), "*", SearchOption.AllDirectories))
        {
            var target = copy.PathOf(Path.GetRelativePath(root.FullName, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        return copy;
    }

    public void Dispose() => root.Delete(recursive: true);
}
