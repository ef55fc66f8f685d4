using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Agents.Extending;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Gateway;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Node;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Testing;

/// <summary>
/// A network of one real node in this process, on free loopback ports and in a temporary folder. It has no web app and no
/// embedding model, makes no backups, and starts none of the built-in agents.
/// </summary>
public sealed class TestNode : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly WebApplication app;
    private readonly DirectoryInfo folder;
    private readonly ConcurrentBag<SigningKey> keys = [];

    private TestNode(WebApplication app, DirectoryInfo folder, string data, IExtensionNode extension)
    {
        this.app = app;
        this.folder = folder;
        Extension = extension;
        Http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        Client = VivimClient.Connect(new Uri(app.Urls.Last()));
        OperatorKey = SigningKey.ReadFrom(Path.Combine(data, "keys", "operator.key"));
    }

    /// <summary>What the extension gets of the node, such as its tables.</summary>
    public IExtensionNode Extension { get; }

    /// <summary>Calls the node's HTTP routes, as a visitor.</summary>
    public HttpClient Http { get; }

    /// <summary>Calls the node by gRPC.</summary>
    public VivimClient Client { get; }

    /// <summary>The key for the client's <c>Operate</c> methods.</summary>
    public SigningKey OperatorKey { get; }

    /// <summary>Starts and stops agents, and settles their decisions.</summary>
    public AgentOperator Agents => Client.OperateAgents(OperatorKey);

    /// <summary>Starts a node, and returns when it is ready.</summary>
    /// <param name="settings">Keys without <c>vivim.</c>, and their values. A folder given as <c>data</c> is kept.</param>
    public static async Task<TestNode> StartAsync(IExtension extension, params (string Key, string Value)[] settings)
    {
        var temporary = Directory.CreateTempSubdirectory("vivim-");
        WebApplication? host = null;
        try
        {
            var wings = Wing.ListAll(extension);
            var read = ReadSettings(wings, temporary, settings);
            host = GatewayHost.Build(read, wings);
            await host.StartAsync();
            var node = host.Services.GetRequiredService<NodeHost>().Node;
            await node.Start(CancellationToken.None);
            return new TestNode(host, temporary, read.Data, ((ExtensionPart)wings[^1].Part).GetNode(node.Context));
        }
        catch
        {
            await Stop(host, temporary);
            throw;
        }
    }

    /// <summary>Reads a value over and over, until it meets a condition.</summary>
    /// <exception cref="TimeoutException">It has not done so within a minute.</exception>
    public static async Task<T> WaitForAsync<T>(Func<Task<T>> read, Func<T, bool> condition)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var value = await read();
            if (condition(value)) return value;
            if (TimeProvider.System.GetElapsedTime(started) > Patience)
            {
                throw new TimeoutException($"after {Patience.TotalSeconds} s, the value is still {value}");
            }

            await Task.Delay(PollInterval);
        }
    }

    /// <summary>Registers a new person.</summary>
    public async Task<Person> RegisterAsync()
    {
        var key = SigningKey.Generate();
        keys.Add(key);
        var person = Client.As(key);
        await person.RegisterAsync();
        return person;
    }

    /// <summary>Waits until an agent has a decision in a state, and returns it.</summary>
    /// <exception cref="TimeoutException">It has none within a minute.</exception>
    public async Task<Decision> WaitForDecisionAsync(string agent, DecisionState state)
    {
        var listed = await WaitForAsync(
            () => Agents.ListDecisionsAsync(new() { Agent = agent }),
            all => all.Decisions.Any(decision => decision.State == state));
        return listed.Decisions.First(decision => decision.State == state);
    }

    /// <summary>Stops the node, and deletes its temporary folder.</summary>
    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Client.Dispose();
        foreach (var key in keys.Append(OperatorKey)) key.Dispose();
        await Stop(app, folder);
    }

    private static NodeSettings ReadSettings(List<Wing> wings, DirectoryInfo folder, (string Key, string Value)[] changed)
    {
        var given = new Dictionary<string, string>
        {
            ["data"] = folder.FullName,
            ["log-level"] = "ERROR",
            ["http.port"] = "0",
            ["grpc.port"] = "0",
            ["feeds.link-cards"] = "false",
            ["workers.backup.directory"] = "",
            ["agents.network-health.autostart"] = "off",
            ["agents.moderation.autostart"] = "off",
        };
        foreach (var (key, value) in changed) given[key] = value;
        return NodeSettings.Read(wings.ConvertAll(wing => wing.Part), file: null, new Dictionary<string, string>(), given);
    }

    private static async Task Stop(WebApplication? app, DirectoryInfo folder)
    {
        if (app is not null)
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        folder.Delete(recursive: true);
    }
}
