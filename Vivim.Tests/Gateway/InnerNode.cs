using Akka.Actor;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Logging;
using Vivim.Actors.Parts;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Node;

namespace Vivim.Tests.Gateway;

/// <summary>A node without ports in the test's process, and its insides.</summary>
internal static class InnerNode
{
    /// <summary>A node with the usual parts and these others, not started yet.</summary>
    public static RunningNode Create(NodeSettings settings, Action<string?> end, params IEnumerable<INodePart> others) => new(
        settings, [.. TestSettings.Parts, .. others], TimeProvider.System, NullLoggerFactory.Instance, new LogBook(16), end, default);

    public static ActorSystem ActorSystem(this RunningNode node) => node.Offers.Require<ClusterNodes>().System;

    /// <summary>The actor with this name under /user.</summary>
    public static IActorRef Actor(this RunningNode node, string name) =>
        ((ExtendedActorSystem)node.ActorSystem()).Provider.Guardian.GetChild([name]);
}
