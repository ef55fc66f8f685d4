using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Routing;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Turns;
using Vivim.Extensions;

namespace Vivim.Agents.Extending;

/// <summary>
/// An extension as a part of a node: its settings, tables, workers and routes. The agents' part hosts its behaviors and
/// tools, and comes before it.
/// </summary>
public sealed class ExtensionPart : INodePart
{
    private readonly ExtensionPlan plan;
    private readonly ExtensionSchema? schema;

    /// <exception cref="StartException">The extension's tables are invalid.</exception>
    public ExtensionPart(ExtensionPlan plan)
    {
        this.plan = plan;
        schema = plan.Migrations.Count > 0 ? new ExtensionSchema(plan.Name, plan.Migrations) : null;
        Declaration = new PartDeclaration(plan.Name)
        {
            Defaults = plan.IsBuiltIn ? null : plan.Blame(() => SettingsReader.CheckDefaults(plan.FormatDefaults())),
            Tables = plan.Blame(() => schema?.CreateTables()),
            Roles = plan.IsBuiltIn ? [] : [NodeRoles.Extension(plan.Name), .. plan.Workers.SelectMany(ListIds).Select(NodeRoles.Worker)],
        };
    }

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; }

    /// <summary>Returns what the extension gets of a node that has not stopped.</summary>
    public IExtensionNode GetNode(PartContext context) => ExtensionNode.Of(plan, context);

    /// <summary>Has the extension map its routes.</summary>
    /// <exception cref="StartException">It has failed.</exception>
    public void MapRoutes(IEndpointRouteBuilder routes, PartContext context)
    {
        foreach (var map in plan.Routes) plan.Blame(() => map(routes, GetNode(context)));

        // ASP.NET Core would find an invalid handler only at the first request, and then fail all routes of the node.
        plan.Blame(() => routes.DataSources.Sum(source => source.Endpoints.Count));
    }

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        foreach (var workers in plan.Workers) new WorkerSection(settings, workers.Type).ReadConfig();
        if (!plan.IsBuiltIn) ExtensionNode.ReadBudget(plan, settings);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var view = ExtensionNode.Of(plan, node);

        yield return NodeStage.Stores;
        if (schema is not null && Declaration.Tables is { } tables)
        {
            var store = node.Tables.Open(tables);
            view.Attach(schema, store);
            if (ExtensionSchema.ListNoted(node.Folder).Contains(plan.Name)) node.Tables.ExpectRows(tables);

            // After the import, which needs empty tables.
            yield return NodeStage.Sync;
            schema.MarkUsed(store.Writer, node.Folder);
        }

        yield return NodeStage.Workers;
        if (!plan.IsBuiltIn) node.Offers.Require<ModelAccess>().Budgets.Declare(ExtensionNode.ReadBudget(plan, node.Settings));
        foreach (var workers in plan.Workers) node.AddWorkers(CreateType(workers, node, view));
    }

    private static IEnumerable<string> ListIds(PlannedWorkers workers) =>
        Enumerable.Range(0, workers.Count).Select(number => $"{new WorkerId(workers.Type, number)}");

    /// <summary>Each id must tell its type, so no type's name may continue another's.</summary>
    private static bool Clash(string first, string second) =>
        $"{first}-".StartsWith($"{second}-", StringComparison.Ordinal) || second.StartsWith($"{first}-", StringComparison.Ordinal);

    private WorkerType CreateType(PlannedWorkers workers, PartContext node, ExtensionNode view)
    {
        if (node.WorkerTypes.FirstOrDefault(type => Clash(type.Name, workers.Type)) is { } other)
        {
            throw plan.Refuse($"its worker {workers.Type} clashes with the worker {other.Name} of {other.Part}");
        }

        // A constructor that throws would otherwise fail the worker's actor over and over.
        plan.Blame(() => workers.Create(view, 0).Loops);
        var template = new WorkerSection(node.Settings, workers.Type).ReadConfig();
        return new WorkerType(template, workers.Count, config => workers.Create(view, ParseNumber(config)))
        {
            // Tasks of unknown code must keep no turn from the node's own.
            MostlyWaits = !plan.IsBuiltIn,
            IsOptional = !plan.IsBuiltIn,
        };

        static int ParseNumber(WorkerConfig config) => WorkerId.Parse(config.WorkerId, config.WorkerType).Number ?? 0;
    }
}
