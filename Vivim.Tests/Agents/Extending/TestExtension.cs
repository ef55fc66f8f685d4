using Vivim.Extensions;

namespace Vivim.Tests.Agents.Extending;

/// <summary>An extension that declares whatever a test tells it to.</summary>
internal sealed class TestExtension(string name, Action<IExtensionBuilder> configure) : IExtension
{
    public string Name => name;

    /// <summary>Publishes the template's code into a subfolder of a node's extensions, and returns its assembly's path.</summary>
    public static string InstallTemplate(string extensions, string subfolder = "trending")
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var built = Path.Combine(own.Parent!.Parent!.FullName, "Vivim.Templates", own.Name);
        var target = Directory.CreateDirectory(Path.Combine(extensions, subfolder)).FullName;
        foreach (var file in Directory.GetFiles(built, "Vivim.*")) File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
        return Path.Combine(target, "Vivim.Templates.dll");
    }

    public void Configure(IExtensionBuilder extension) => configure(extension);
}

/// <summary>A worker of some loops, which answers a request with its name.</summary>
internal sealed class LoopWorker(string name, params Vivim.Extensions.Loop[] loops) : ServiceWorker
{
    public override IReadOnlyList<Vivim.Extensions.Loop> Loops => loops;

    public override Task<ReadOnlyMemory<byte>> Receive(WorkerMessage message, CancellationToken cancellationToken) =>
        Task.FromResult<ReadOnlyMemory<byte>>(System.Text.Encoding.UTF8.GetBytes(name));
}
