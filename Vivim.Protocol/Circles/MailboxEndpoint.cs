using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Circles;

/// <summary>The endpoint on the chain by which other operators find a person's mailbox.</summary>
public static class MailboxEndpoint
{
    /// <summary>The endpoint's type. Its URI is the did:key of the home.</summary>
    public const string Type = "vivim-mailbox";

    /// <summary>Returns the home of a person's mailbox, or null if the person has named none.</summary>
    public static string? Find(IEnumerable<ServiceEndpoint> endpoints) =>
        endpoints.FirstOrDefault(endpoint => endpoint.Type == Type)?.Uri;
}
