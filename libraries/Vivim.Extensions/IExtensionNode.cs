using System.Diagnostics.Metrics;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Extensions;

/// <summary>
/// What a node gives one extension. Thread-safe. A call that cannot succeed now throws <see cref="CallRefusedException"/>,
/// after which a <see cref="Loop"/> tries again by itself.
/// </summary>
public interface IExtensionNode
{
    /// <summary>The section <c>extensions.EXTENSION</c>.</summary>
    IExtensionSettings Settings { get; }

    /// <summary>The tables that the extension's migrations create.</summary>
    IExtensionTables Tables { get; }

    /// <summary>The extension's own identity on the chain.</summary>
    IExtensionAccount Account { get; }

    /// <summary>The bus between the cluster's workers.</summary>
    IExtensionBus Bus { get; }

    /// <summary>
    /// The model of the setting <c>model</c>. The extension's <c>budget</c> pays for each call, the decision log lists it,
    /// and the emergency stop ends it.
    /// </summary>
    IChatClient Model { get; }

    /// <summary>The node's log.</summary>
    ILogger Log { get; }

    /// <summary>Its instruments appear at <c>/metrics</c>, which is public.</summary>
    Meter Meter { get; }

    /// <summary>The node's clock.</summary>
    TimeProvider Clock { get; }

    /// <summary>Reads the chain's next events. It skips those that the node has pruned, with a warning in the log.</summary>
    /// <param name="cursor">That of the batch before, or empty to begin with the oldest event.</param>
    /// <param name="types">The wanted types, or none for all.</param>
    /// <param name="subject">If given, only the events that have this subject.</param>
    Task<EventBatch> ReadEvents(
        string cursor, IReadOnlyList<LedgerEventType> types, Did? subject, CancellationToken cancellation);

    /// <summary>Returns a service of another part, to an extension that comes with the node.</summary>
    internal T Require<T>()
        where T : class;
}

/// <summary>Some of the chain's events, oldest first.</summary>
/// <param name="Cursor">Where the next batch begins. It is valid on every node of the chain.</param>
/// <param name="HasMore">Whether further events exist already.</param>
public sealed record EventBatch(IReadOnlyList<LedgerEvent> Events, string Cursor, bool HasMore);
