using Microsoft.AspNetCore.Routing;
using ToolEffect = Vivim.Protocol.V1.ToolEffect;

namespace Vivim.Extensions;

/// <summary>
/// Takes an extension's declarations. The node may call a factory at any time from its start on, and may never start the
/// result. So a factory or constructor only reads settings.
/// </summary>
public interface IExtensionBuilder
{
    /// <summary>Adds the setting <c>extensions.EXTENSION.NAME</c>, and its environment variable.</summary>
    /// <param name="name">In kebab case. For a secret, add <c>NAME-file</c> with an empty default.</param>
    void AddSetting(string name, string defaultValue);

    /// <summary>
    /// Adds the next step of the extension's tables. Each table's name begins with <c>EXTENSION_</c>, and each has a primary
    /// key. Never change a step that has run: add another.
    /// </summary>
    /// <param name="sql">Statements that both SQLite and PostgreSQL understand.</param>
    /// <param name="isAdditive">
    /// Whether the former version can go on beside it, because the step only adds tables, or columns with a default.
    /// Otherwise all nodes of a cluster must stop for it.
    /// </param>
    void AddMigration(string sql, bool isAdditive = false);

    /// <summary>Adds one worker to the cluster, with the id <c>TYPE-0</c> and the settings <c>workers.TYPE</c>.</summary>
    /// <param name="type">In kebab case.</param>
    void AddWorker(string type, Func<IExtensionNode, ServiceWorker> create);

    /// <summary>Adds several workers of one type, which the cluster spreads over its nodes.</summary>
    /// <param name="count">From 1 to 32.</param>
    /// <param name="create">Also gets the worker's number, counted from 0.</param>
    void AddWorkers(string type, int count, Func<IExtensionNode, int, ServiceWorker> create);

    /// <summary>Adds a behavior, and an agent of the same name that has it. An operator starts the agent.</summary>
    /// <param name="name">In kebab case.</param>
    /// <param name="settings">HOCON with defaults for <c>agents.NAME</c>, such as <c>interval = 1h</c>.</param>
    void AddAgent(string name, Func<IExtensionNode, AgentBehavior> create, string settings = "");

    /// <summary>Adds a tool that a capability can list, and that an operator can grant to any agent.</summary>
    /// <param name="name">In snake case.</param>
    /// <param name="create">Returns the tool's method. Its parameters are the arguments, and it returns the result.</param>
    void AddTool(
        string name, string description, Func<IExtensionNode, Delegate> create, ToolEffect effect = ToolEffect.Irreversible);

    /// <summary>Adds tools that depend on their agent, or that can be undone or verified.</summary>
    /// <param name="names">The names of all tools that <paramref name="create"/> returns.</param>
    void AddTools(IReadOnlyList<string> names, Func<IExtensionNode, AgentContext, IEnumerable<Tool>> create);

    /// <summary>
    /// Adds HTTP routes under <c>/extensions/EXTENSION</c>. Only operators can call them, unless a route has
    /// <c>AllowAnonymous</c>.
    /// </summary>
    void AddRoutes(Action<IEndpointRouteBuilder, IExtensionNode> map);
}
