using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender replaces its service endpoints.</summary>
public sealed record SetEndpointsAction(IReadOnlyList<ServiceEndpoint> Endpoints) : TransactionAction
{
    internal static Refusal? Decode(V1.SetEndpoints message, out TransactionAction? action)
    {
        action = null;
        if (message.Endpoints.Count > ServiceEndpoint.MaxCount)
            return Refusal.Malformed($"an identity has at most {ServiceEndpoint.MaxCount} endpoints");
        List<ServiceEndpoint> endpoints = [.. message.Endpoints.Select(endpoint => new ServiceEndpoint(endpoint.Type, endpoint.Uri))];
        if (endpoints.Select(endpoint => endpoint.Problem).OfType<string>().FirstOrDefault() is { } problem)
            return Refusal.Malformed(problem);
        action = new SetEndpointsAction(endpoints);
        return null;
    }
}
