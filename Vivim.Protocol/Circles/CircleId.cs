using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>Derives the ids of circles, so that nobody can pass off other terms under an id.</summary>
public static class CircleId
{
    private const string Domain = "vivim/circle-id/v1";

    /// <summary>Both persons of a direct circle get the same id, so they share it at one home.</summary>
    public static string Derive(CircleTerms terms, string creator)
    {
        var writer = new CanonicalWriter().Text(Domain).U8((byte)terms.Kind).Text(terms.Home);
        foreach (var person in new[] { creator, terms.Peer }.Order(StringComparer.Ordinal)) writer.Text(person);
        writer.Text(terms.Name).Text(terms.Description).Bytes(terms.Salt.Span);
        return Hash256.Of(writer.Written).ToString();
    }
}
