using AkkaKv.Server.Http;

namespace AkkaKv.Server.Page;

/// <summary>Serves the status page's HTML, CSS and JavaScript files, which are embedded in the assembly as resources named after their URL paths.</summary>
internal static class StatusPageFiles
{
    /// <summary>Returns a file of the status page; null if there is no such file.</summary>
    public static HttpResponse? Find(string path) => Path.GetExtension(path) switch
    {
        _ when path == "/" => Read("/page/index.html", "text/html"),
        ".css" => Read(path, "text/css"),
        ".js" => Read(path, "text/javascript"),
        _ => null,
    };

    private static HttpResponse? Read(string resource, string mediaType)
    {
        using Stream? file = typeof(StatusPageFiles).Assembly.GetManifestResourceStream(resource);
        if (file is null)
        {
            return null;
        }

        byte[] bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return new HttpResponse(200, $"{mediaType}; charset=utf-8", bytes);
    }
}
