using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Gateway.Clustering;

/// <summary>Tells clients which nodes share their messages, files and pool.</summary>
internal sealed record ClusterIdentity(string Id)
{
    /// <summary>A node on its own has no shared database to keep an id. The hash does not reveal its operator's key.</summary>
    public static ClusterIdentity ForLoneNode(Did operatorKey) =>
        new(Hash256.Of(Encoding.UTF8.GetBytes($"vivim cluster {operatorKey}")).ToString()[..32]);
}
