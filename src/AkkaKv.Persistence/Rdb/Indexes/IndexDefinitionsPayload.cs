using System.Buffers;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>
/// Encodes search index definitions as one byte string, which is stored in an RDB or sent to other shards. It holds the FT.CREATE and FT.ALIASADD requests that
/// recreate the indexes, in RESP.
/// </summary>
public static class IndexDefinitionsPayload
{
    /// <summary>Encodes index definition requests as a payload. Each has a command name, the name of an index or alias, and further arguments.</summary>
    public static byte[] Create(IEnumerable<byte[][]> requests)
    {
        var output = new ArrayBufferWriter<byte>();
        foreach (var request in requests)
        {
            RequestWriter.Write(output, new OwnedRequestArguments(request).View);
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Decodes the index definition requests in a payload; null if it is damaged.</summary>
    public static List<byte[][]>? Read(ReadOnlySpan<byte> payload)
    {
        var batch = new RequestBatch();
        if (new RequestParser().Parse(payload.ToArray(), 0, payload.Length, batch, out var consumed) == ParseStatus.Error || consumed != payload.Length)
        {
            return null;
        }

        var requests = new List<byte[][]>();
        for (var index = 0; index < batch.Count; index++)
        {
            var request = batch[index];
            if (request.Count < 2)
            {
                return null;
            }

            requests.Add([.. request.ToList()]);
        }

        return requests;
    }
}
