using System.Diagnostics.Metrics;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Turns;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Extending;

/// <summary>
/// One extension's view of one node. It exists before the node starts, because the routes are mapped then, so it looks
/// up each service when that is used.
/// </summary>
internal sealed class ExtensionNode : IExtensionNode
{
    private const int EventsPerBatch = 200;

    private readonly ExtensionPlan plan;
    private readonly PartContext context;
    private volatile IExtensionTables? tables;

    private ExtensionNode(ExtensionPlan plan, PartContext context)
    {
        this.plan = plan;
        this.context = context;
        Log = context.Loggers.CreateLogger($"Vivim.Extensions.{plan.Name}");
    }

    public IExtensionSettings Settings => new ExtensionSettings(context.Settings, plan.Name);

    public IExtensionTables Tables => tables ?? throw (plan.Migrations.Count > 0
        ? ErrorReason.NotReady.Because()
        : new InvalidOperationException($"the extension {plan.Name} has no tables: declare them with AddMigration"));

    public IExtensionAccount Account => field ??= new ExtensionAccount(plan.Name, Require<AccountServices>());

    public IExtensionBus Bus => new ExtensionBus(plan.Name, Require<ExtensionNodes>().Bus, Clock);

    public IChatClient Model => new BudgetedChatClient(Require<ModelAccess>(), ReadBudget(plan, context.Settings).Order);

    public ILogger Log { get; }

    public Meter Meter => context.Meter;

    public TimeProvider Clock => context.Clock;

    /// <summary>Returns an extension's one view of a node that has not finished its start.</summary>
    public static ExtensionNode Of(ExtensionPlan plan, PartContext context)
    {
        var all = (context.Offers.Find<ExtensionNodes>() ?? context.Offers.Add(new ExtensionNodes(context))).ByPlan;
        if (!all.ContainsKey(plan)) all[plan] = new ExtensionNode(plan, context);
        return all[plan];
    }

    /// <exception cref="SettingsException">The extension's model or budget is invalid.</exception>
    public static DailyBudget ReadBudget(ExtensionPlan plan, SettingsReader reader)
    {
        var settings = new ExtensionSettings(reader, plan.Name);
        var order = new CallOrder(settings.GetText("model"), $"the extension {plan.Name}", CallPurpose.Extension)
        {
            VirtualKey = $"{Allocations.Prefix}extension-{plan.Name}",
        };
        try
        {
            _ = order.Models;
        }
        catch (CallRefusedException e)
        {
            throw reader.Wrong(settings.Require("model"), order.Model, $"auto, or {e.Message}");
        }

        return new DailyBudget(order.Caller, reader.DailyBudget(settings.Require("budget")), order);
    }

    public void Attach(ExtensionSchema schema, TableStore store) => tables = new ExtensionTables(schema, store, this);

    public async Task<EventBatch> ReadEvents(
        string cursor, IReadOnlyList<LedgerEventType> types, Did? subject, CancellationToken cancellation)
    {
        var filter = new EventFilter([], types, subject is { } did ? [did] : []);
        var from = EventCursor.TryParse(cursor, out var parsed) ? parsed : default;
        try
        {
            var page = await Require<IChain>().Events.Page(plan.Name, filter, from, EventsPerBatch, cancellation);
            return new EventBatch([.. page.Events.Select(item => item.Event).OfType<LedgerEvent>()], $"{page.Next}", page.HasMore);
        }
        catch (EventsPrunedException e)
        {
            if (cursor.Length > 0) Log.LogWarning("the events from {Cursor} to height {Height} are pruned, and skipped", cursor, e.Oldest);
            return new EventBatch([], $"{new EventCursor(e.Oldest, 0)}", HasMore: true);
        }
        catch (CursorInFutureException)
        {
            // The reader has moved to a node that is still catching up.
            return new EventBatch([], cursor, HasMore: false);
        }
    }

    public T Require<T>()
        where T : class => context.Offers.RequireUntilEnd<T>();

    private sealed class ExtensionNodes(PartContext context)
    {
        public Dictionary<ExtensionPlan, ExtensionNode> ByPlan { get; } = [];

        public WorkerBus Bus => field ??= new(context.System, context.Clock);
    }
}
