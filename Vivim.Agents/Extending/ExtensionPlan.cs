using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.AI;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Storage.Schemas;
using ToolEffect = Vivim.Protocol.V1.ToolEffect;

namespace Vivim.Agents.Extending;

internal sealed record PlannedWorkers(string Type, int Count, Func<IExtensionNode, int, ServiceWorker> Create);

internal sealed record PlannedAgent(string Name, Func<IExtensionNode, AgentBehavior> Create, string Settings);

internal sealed record PlannedTools(
    IReadOnlyList<string> Names, Func<IExtensionNode, AgentContext, IEnumerable<Tool>> Create);

/// <summary>What one extension has declared. It holds nothing of a running node.</summary>
public sealed partial class ExtensionPlan : IExtensionBuilder
{
    private const int MaxWorkers = 32;

    private readonly Dictionary<string, string> settings = new() { ["model"] = "auto", ["budget"] = "1.00" };

    private ExtensionPlan(string name, bool isBuiltIn)
    {
        Name = name;
        IsBuiltIn = isBuiltIn;
    }

    public string Name { get; }

    /// <summary>Whether every node has it. Its settings are then in hocon/vivim.conf, and its workers can run anywhere.</summary>
    public bool IsBuiltIn { get; }

    internal List<Migration> Migrations { get; } = [];

    internal List<PlannedWorkers> Workers { get; } = [];

    internal List<PlannedAgent> Agents { get; } = [];

    internal List<PlannedTools> Tools { get; } = [];

    internal List<Action<IEndpointRouteBuilder, IExtensionNode>> Routes { get; } = [];

    internal IEnumerable<string> ToolNames => Tools.SelectMany(tools => tools.Names);

    /// <summary>Has an extension declare itself.</summary>
    /// <exception cref="StartException">It has failed, or a declaration is invalid.</exception>
    public static ExtensionPlan Of(IExtension extension, bool isBuiltIn = false)
    {
        var name = extension.Name ?? "";
        if (!ExtensionName().IsMatch(name) || name == "folder")
        {
            throw new StartException(
                $"the extension {extension.GetType()} cannot be named \"{PrintableText.Of(name, 64)}\": "
                + "a name is a lower-case letter and up to 19 further letters or digits, and not \"folder\"");
        }

        var plan = new ExtensionPlan(name, isBuiltIn);
        plan.Blame(() => extension.Configure(plan));
        return plan;
    }

    public void AddSetting(string name, string defaultValue)
    {
        if (!settings.TryAdd(RequireKebabCase(name), defaultValue)) throw Refuse($"the setting {name} exists already");
    }

    public void AddMigration(string sql, bool isAdditive = false) =>
        Migrations.Add(new Migration(Migrations.Count + 1, sql) { IsAdditive = isAdditive || Migrations.Count == 0 });

    public void AddWorker(string type, Func<IExtensionNode, ServiceWorker> create) =>
        AddWorkers(type, count: 1, (node, _) => create(node));

    public void AddWorkers(string type, int count, Func<IExtensionNode, int, ServiceWorker> create)
    {
        if (count is < 1 or > MaxWorkers) throw Refuse($"{type} can have 1 to {MaxWorkers} workers, not {count}");
        Workers.Add(new PlannedWorkers(RequireKebabCase(type), count, create));
    }

    public void AddAgent(string name, Func<IExtensionNode, AgentBehavior> create, string settings = "") =>
        Agents.Add(new PlannedAgent(RequireKebabCase(name), create, settings));

    public void AddTool(
        string name, string description, Func<IExtensionNode, Delegate> create, ToolEffect effect = ToolEffect.Irreversible)
    {
        AddTools([name], (node, _) => [CreateTool(AIFunctionFactory.Create(create(node), name, description))]);

        Tool CreateTool(AIFunction function) => new(name, description, function.JsonSchema, async (arguments, _, cancellation) =>
        {
            var given = arguments.EnumerateObject().ToDictionary(one => one.Name, object? (one) => one.Value);
            return JsonSerializer.Serialize(await function.InvokeAsync(new AIFunctionArguments(given), cancellation));
        })
        {
            Effect = effect,
            IsIdempotent = effect == ToolEffect.None,
        };
    }

    public void AddTools(IReadOnlyList<string> names, Func<IExtensionNode, AgentContext, IEnumerable<Tool>> create)
    {
        if (names.FirstOrDefault(name => !SnakeCase().IsMatch(name)) is { } invalid)
        {
            throw Refuse($"a tool's name is in snake case, with at most {Tool.MaxNameLength} characters, unlike \"{invalid}\"");
        }

        Tools.Add(new PlannedTools(names, create));
    }

    public void AddRoutes(Action<IEndpointRouteBuilder, IExtensionNode> map) => Routes.Add(map);

    /// <summary>Creates the exception that stops the node's start, and names the extension.</summary>
    public StartException Refuse(string cause) => new($"the extension {Name} cannot start: {cause}");

    /// <summary>Runs code of the extension while the node starts.</summary>
    /// <exception cref="StartException">It has thrown.</exception>
    internal T Blame<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is not (StartException or OperationCanceledException))
        {
            throw Refuse(e is SettingsException or ArgumentException or InvalidDataException ? e.Message : $"{e}");
        }
    }

    /// <inheritdoc cref="Blame{T}"/>
    internal void Blame(Action work) => Blame(() =>
    {
        work();
        return true;
    });

    /// <summary>Writes the defaults of its own settings, its workers' and its agents', as HOCON.</summary>
    internal string FormatDefaults()
    {
        IEnumerable<string> lines =
        [
            .. settings.Select(setting => $"extensions.{Name}.{setting.Key} = {JsonSerializer.Serialize(setting.Value)}"),
            .. Workers.Select(workers => $"workers.{workers.Type}.priority = 3"),
            .. Agents.Select(agent => $"agents.{agent.Name} {{\nbehavior = {agent.Name}\n{agent.Settings}\n}}"),
        ];
        return $"vivim {{\n{string.Join('\n', lines)}\n}}";
    }

    [GeneratedRegex(@"^[a-z][a-z0-9]{0,19}\z", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex ExtensionName();

    [GeneratedRegex(@"^[a-z][a-z0-9-]{0,31}\z", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex KebabCase();

    /// <summary>Two underscores in a row are for the tools of servers.</summary>
    [GeneratedRegex(@"^(?!.*__)[a-z][a-z0-9_]{0,63}\z", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex SnakeCase();

    private string RequireKebabCase(string name) => KebabCase().IsMatch(name) && name != "defaults"
        ? name
        : throw Refuse($"\"{name}\" is no name: a name is in kebab case, has at most 32 characters, and is not \"defaults\"");
}
