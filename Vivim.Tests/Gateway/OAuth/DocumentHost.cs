using System.Net;
using System.Text.Json.Nodes;

namespace Vivim.Tests.Gateway.OAuth;

/// <summary>Stands in for the hosts of clients' metadata documents. It opens no connection.</summary>
internal sealed class DocumentHost : HttpMessageHandler
{
    public int Requests { get; private set; }

    public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

    public string CacheControl { get; set; } = "max-age=600";

    public bool IsSilent { get; set; }

    /// <summary>Replaces fields of a document that is valid otherwise.</summary>
    public JsonObject Changed { get; set; } = [];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Requests++;
        if (IsSilent) await Task.Delay(Timeout.Infinite, cancellationToken);
        var document = new JsonObject
        {
            ["client_id"] = request.RequestUri!.OriginalString,
            ["client_name"] = "Example",
            ["redirect_uris"] = new JsonArray("https://client.example/callback"),
        };
        foreach (var (name, value) in Changed) document[name] = value?.DeepClone();
        var response = new HttpResponseMessage(Status) { Content = new StringContent(document.ToJsonString()) };
        response.Headers.Add("Cache-Control", CacheControl);
        return response;
    }
}
